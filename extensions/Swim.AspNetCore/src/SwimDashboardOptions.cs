namespace Swim.AspNetCore;

/// <summary>
/// Options for the dashboard that <c>MapSwim</c> serves: access control, limits and refresh rate.
/// </summary>
public sealed record SwimDashboardOptions
{
    internal const int MinTokenLength = 16;

    /// <summary>
    /// Whether dashboard users may make the member leave or join a cluster, change its tags and the encryption
    /// keys, remove members, publish events, send queries, run jobs and read the values of the shared state.
    /// The default is false.
    /// </summary>
    public bool AllowControl { get; init; }

    /// <summary>
    /// A random bearer token, of at least 16 characters, that gives access to the dashboard; null for none.
    /// </summary>
    /// <remarks>
    /// A request sends it in the header <c>Authorization: Bearer TOKEN</c>, and the page asks for it. If a token is set, the
    /// operations of <see cref="AllowControl"/> need it even from callers who may read without it.
    /// </remarks>
    public string? ControlToken { get; init; }

    /// <summary>
    /// Whether the dashboard answers only requests whose Host header is <c>localhost</c>, <c>*.localhost</c>,
    /// in <c>127.0.0.0/8</c> or <c>[::1]</c>. Others get status 403. The default is false.
    /// </summary>
    /// <remarks>
    /// This protects an open dashboard that listens on loopback from DNS rebinding, in which a
    /// web site makes its own name resolve to 127.0.0.1.
    /// </remarks>
    public bool RequireLoopbackHost { get; init; }

    /// <summary>
    /// The number of recent events that the dashboard keeps, from 1 to 10,000. The default is 500.
    /// </summary>
    public int EventCapacity { get; init; } = 500;

    /// <summary>
    /// The maximum number of browsers that may receive live updates at the same time, from 1 to 10,000.
    /// Further ones get status 503. The default is 64.
    /// </summary>
    public int MaxEventStreams { get; init; } = 64;

    /// <summary>
    /// The interval at which the dashboard sends counts, probes and message rates to browsers while no event
    /// occurs, from 100 ms to 1 minute. The default is 1 second.
    /// </summary>
    /// <remarks>These updates also serve as a keep-alive.</remarks>
    public TimeSpan RefreshPeriod { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Throws if an option is out of bounds.</summary>
    /// <exception cref="ArgumentException">The message names the option and its bounds.</exception>
    internal void Validate()
    {
        Require(
            ControlToken is null or { Length: >= MinTokenLength },
            nameof(ControlToken),
            $"at least {MinTokenLength} characters long, but has {ControlToken?.Length}"
        );
        Require(
            EventCapacity is >= 1 and <= 10_000,
            nameof(EventCapacity),
            $"from 1 to 10000, but is {EventCapacity}"
        );
        Require(
            MaxEventStreams is >= 1 and <= 10_000,
            nameof(MaxEventStreams),
            $"from 1 to 10000, but is {MaxEventStreams}"
        );
        Require(
            RefreshPeriod >= TimeSpan.FromMilliseconds(100) && RefreshPeriod <= TimeSpan.FromMinutes(1),
            nameof(RefreshPeriod),
            $"from 100 ms to 1 minute, but is {RefreshPeriod}"
        );
    }

    private static void Require(bool holds, string option, string bounds)
    {
        if (!holds)
        {
            throw new ArgumentException($"{nameof(SwimDashboardOptions)}.{option} must be {bounds}.", option);
        }
    }
}
