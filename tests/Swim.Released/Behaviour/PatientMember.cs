using Swim.Host;

namespace Swim.Released.Behaviour;

/// <summary>The options of a member in a host, for cases in which no member fails.</summary>
internal static class PatientMember
{
    /// <summary>The member declares no other one down, however busy the machine is.</summary>
    public static void Configure(SwimOptions options, string clusterName, IHost? seed)
    {
        var config = SwimConfig.Lan() with { SuspectToDownAfter = TimeSpan.FromMinutes(10) };
        options.Bind = "127.0.0.1:0";
        options.ClusterName = clusterName;
        options.DrainTime = TimeSpan.Zero;
        options.ConfigureNode = node => node with { Config = config };

        if (seed is not null)
        {
            options.Seeds.Add($"{seed.Services.GetRequiredService<ISwimCluster>().Identity.EndPoint}");
        }
    }
}
