using System.Reflection;
using Swim.Recording.Format;

namespace Swim.Recording;

/// <summary>What a recording says about itself, and what it keeps.</summary>
internal sealed record RecordingOptions
{
    /// <summary>
    /// The time at which it begins, in microseconds since 1970-01-01 00:00 UTC. A simulation may use any, such as 0.
    /// </summary>
    public long StartedAt { get; init; }

    /// <summary>
    /// Whether the payloads of custom broadcasts and the contents of shared items are kept. If not, they are replaced by
    /// zeros of the same length: they are the user's, and never influence the core.
    /// </summary>
    public bool KeepsPayloads { get; init; }

    /// <summary>What its members speak, as <see cref="WireProtocol{TIdentity}.Name"/> has it: sizes of packets depend on that.</summary>
    public string Wire { get; init; } = "";

    /// <summary>The version of the format. A copy of a recording keeps that recording's version, because the version decides which rules replay the steps.</summary>
    public byte FormatVersion { get; init; } = RecordingFormat.Version;

    /// <summary>The version that writes it; by default that of this library, without its commit.</summary>
    public string ProductVersion { get; init; } =
        typeof(RecordingOptions)
            .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
            ?.InformationalVersion.Split('+')[0]
        ?? "unknown";
}
