using System.Diagnostics;
using System.Globalization;
using Swim.TestKit;

namespace Swim.Benchmarks.Peers;

/// <summary>A number of members in a view.</summary>
/// <param name="Value">The number.</param>
/// <param name="Since">The <see cref="Stopwatch"/> timestamp of the line that changed the number last.</param>
internal readonly record struct PeerCount(int Value, long Since)
{
    public PeerCount ChangedTo(int value) => value == Value ? this : new(value, Stopwatch.GetTimestamp());
}

/// <summary>A member of any system, with the view of its cluster that it has printed last.</summary>
internal sealed class PeerProcess : ChildProcess
{
    private volatile View _view = new(default, default, 0);

    public PeerProcess(PeerSystem system, int port, int seedPort)
        : base(system.CommandFor(port, seedPort), Deadline.Longest, PeerSystem.Folder) =>
        Follow(Read, Console.Error.WriteLine);

    /// <summary>The number of members that this member lists, including itself.</summary>
    public PeerCount Listed => _view.Listed;

    /// <summary>The number of listed members that this member does not suspect.</summary>
    public PeerCount Trusted => _view.Trusted;

    /// <summary>How often this member has removed another from its list.</summary>
    public int Removals => _view.Removals;

    /// <summary>Updates the view from a printed line. The programs of Swim.Peers print their views, and an agent of Serf logs each change instead.</summary>
    private void Read(string line)
    {
        if (line.Split(' ') is ["view", var listed, var trusted])
        {
            Update(
                int.Parse(listed, CultureInfo.InvariantCulture),
                int.Parse(trusted, CultureInfo.InvariantCulture)
            );
        }
        else if (line.Contains("serf: EventMemberJoin:", StringComparison.Ordinal))
        {
            Update(Listed.Value + 1, Listed.Value + 1);
        }
        else if (line.Contains("serf: EventMemberFailed:", StringComparison.Ordinal))
        {
            Update(Listed.Value - 1, Listed.Value - 1);
        }
    }

    private void Update(int listed, int trusted) =>
        _view = new View(
            Listed.ChangedTo(listed),
            Trusted.ChangedTo(trusted),
            Removals + Math.Max(0, Listed.Value - listed)
        );

    private sealed record View(PeerCount Listed, PeerCount Trusted, int Removals);
}
