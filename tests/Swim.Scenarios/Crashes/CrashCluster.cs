using System.Diagnostics;
using Swim.Host;

namespace Swim.Scenarios.Crashes;

/// <summary>Five machines with one <see cref="PlainMember"/> each. The faults hit the last one.</summary>
internal sealed class CrashCluster(string name, bool isFast) : ProcessCluster<CrashCluster.Member>
{
    public const int Last = 4;

    public Network Network { get; } = new(name);

    /// <summary>How often a member has seen another one become Down.</summary>
    public int Downs => Started.Sum(member => member.Downs);

    /// <summary>How many of the <see cref="Downs"/> have come from the member's own check of a port.</summary>
    public int ClosedPorts => Started.Sum(member => member.ClosedPorts);

    /// <summary>Starts the members that do not run, and waits until each has probed all others.</summary>
    public async Task FillAsync()
    {
        foreach (var machine in Enumerable.Range(0, Last + 1).Except(Places.Keys).ToList())
        {
            string[] settings = [PlainMember.Command, Network.AddressOf(machine), $"{isFast}"];
            Add(new Member([.. Network.On(machine), .. ChildProcess.OwnCommand, .. settings]), machine);
        }

        await AgreeAsync();
        await Task.Delay(2 * Last * SwimConfig.Lan().ProbePeriod);
    }

    /// <summary>Kills the last <paramref name="count"/> members, and returns the seconds until all others have removed them.</summary>
    public async Task<double> KillAsync(int count)
    {
        var places = Enumerable.Range(Last + 1 - count, count).ToList();
        var clock = Stopwatch.StartNew();
        await Task.WhenAll(places.Select(place => this[place].KillAsync(withChildren: false)));
        places.ForEach(place => Remove(place));
        await AgreeAsync();
        return Math.Round(clock.Elapsed.TotalSeconds, 2);
    }

    /// <summary>Stops the last member for three seconds, three times.</summary>
    public async Task PauseAsync()
    {
        for (var pauses = 0; pauses < 3; pauses++)
        {
            await this[Last].SignalAsync("STOP");
            await Task.Delay(TimeSpan.FromSeconds(3));
            await this[Last].SignalAsync("CONT");
            await Task.Delay(TimeSpan.FromSeconds(4));
        }
    }

    public Task AgreeAsync() =>
        Deadline.UntilAsync(
            () => Members.All(member => member.Others == Members.Count - 1),
            () => $"the members of {name} agree"
        );

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        Network.Dispose();
    }

    internal sealed class Member : ChildProcess
    {
        private volatile int _others;
        private volatile int _downs;
        private volatile int _closedPorts;

        public Member(string[] command)
            : base(command, Tool.Deadline) => Follow(Read, Console.Error.WriteLine);

        public int Others => _others;
        public int Downs => _downs;
        public int ClosedPorts => _closedPorts;

        private void Read(string line)
        {
            var words = line.Split(' ');
            _downs += words[1].Length > 0 ? 1 : 0;
            _closedPorts += words[1] == nameof(ChangeCause.ClosedPort) ? 1 : 0;
            _others = int.Parse(words[0], System.Globalization.CultureInfo.InvariantCulture);
        }
    }
}
