using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Swim.Host;
using Swim.Partitioning;

namespace Ring;

internal static class RingServices
{
    public static void AddRing(this IServiceCollection services)
    {
        var json = RingJson.Default;
        services
            .AddSwim()
            .AddOwnership(options => options.WeightTag = Repair.WeightTag)
            .AddDrainCondition((scope, stop) => scope.GetRequiredService<Repair>().HandOverAsync(stop))
            .AddCallHandler(Store.Write, json.EntryArray, json.Answer, (scope, entries, _) =>
                new(scope.GetRequiredService<LocalCopies>().Write(entries))
            )
            .AddCallHandler(Store.Read, json.String, json.Answer, (scope, key, _) =>
                new(scope.GetRequiredService<LocalCopies>().Read(key))
            );

        services.AddSingleton<LocalCopies>().AddSingleton<Store>().AddSingleton<Repair>();
        services.AddHostedService(scope => scope.GetRequiredService<Repair>());
    }
}

[JsonSerializable(typeof(Entry[]))]
[JsonSerializable(typeof(Answer))]
internal sealed partial class RingJson : JsonSerializerContext;
