using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Swim.Host;

/// <summary>
/// Recognizes a class of Microsoft's behind an application's wrapper, because that class reads its options when it is created. For example,
/// a container whose <c>IDistributedCache</c> is a shared store has no reason to create the one in memory.
/// </summary>
/// <typeparam name="TOptions">The options that only this class reads.</typeparam>
internal sealed class OptionsWatch<TOptions>
    where TOptions : class
{
    private volatile bool _wereRead;

    public static void AddTo(IServiceCollection services)
    {
        services.TryAddSingleton(_ => new OptionsWatch<TOptions>());
        services
            .AddOptions<TOptions>()
            .PostConfigure<OptionsWatch<TOptions>>((_, watch) => watch._wereRead = true);
    }

    /// <summary>Microsoft's other classes wrap nothing, even if the application has created the watched class for another purpose.</summary>
    public static bool SeemsWrappedBy(object service, IServiceProvider services) =>
        services.GetService<OptionsWatch<TOptions>>()?._wereRead == true
        && service.GetType().Namespace?.StartsWith("Microsoft.", StringComparison.Ordinal) != true;
}
