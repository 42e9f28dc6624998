using System.Globalization;
using Swim.TestKit;

namespace Swim.Benchmarks.Peers;

/// <summary>A member of any system, with the view of its cluster that it has printed last.</summary>
internal sealed class PeerProcess : ChildProcess
{
    private volatile View _view = new(0, 0, 0);

    public PeerProcess(PeerSystem system, int port, int seedPort)
        : base(
            system.CommandFor(port, seedPort),
            Deadline.Longest,
            Path.GetDirectoryName(PeerSystem.DotnetProgram)
        ) => Follow(Read, Console.Error.WriteLine);

    /// <summary>The number of members that this member lists, including itself.</summary>
    public int Listed => _view.Listed;

    /// <summary>The number of listed members that this member does not suspect.</summary>
    public int Trusted => _view.Trusted;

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
            Update(Listed + 1, Listed + 1);
        }
        else if (line.Contains("serf: EventMemberFailed:", StringComparison.Ordinal))
        {
            Update(Listed - 1, Listed - 1);
        }
    }

    private void Update(int listed, int trusted) =>
        _view = new View(listed, trusted, Removals + Math.Max(0, Listed - listed));

    private sealed record View(int Listed, int Trusted, int Removals);
}
