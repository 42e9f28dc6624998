namespace Swim.Compatibility.Tests.Mixed;

/// <summary>
/// A cluster of processes with encryption on a network that loses datagrams, whose members are restarted with another release while
/// events go round. What is done to it ends when the members know it.
/// </summary>
internal sealed class RollingCluster : IAsyncDisposable
{
    // By then a member has compared what it knows with another, and is told of events that a sync brings.
    private const int JoinedProbes = 3;

    private const int StateBytes = 3000;

    private readonly Folder _folder = new();
    private readonly List<Place> _places = [];
    private readonly EventLoad _load = new();
    private readonly Dictionary<string, string> _states = [];
    private readonly List<MemberProcess> _lives = [];
    private readonly List<View> _lastViews = [];

    // The identities that were ended on purpose, and when that began.
    private readonly ConcurrentDictionary<string, long> _ended = new();

    private readonly long _began = Stopwatch.GetTimestamp();

    private IEnumerable<Place> Live => _places.Where(place => place.Member is not null);

    /// <summary>Starts a member for each program.</summary>
    public async Task StartAsync(IReadOnlyList<ReleasedProgram> programs)
    {
        Note($"{programs.Count} start");
        var key = Convert.ToBase64String(Enumerable.Range(1, 32).Select(number => (byte)number).ToArray());

        for (var number = 1; number <= programs.Count; number++)
        {
            var keysPath = _folder[$"{number}.keys"];
            await File.WriteAllTextAsync(keysPath, key);
            _places.Add(await Place.CreateAsync(number, keysPath));
        }

        await Task.WhenAll(_places.Zip(programs, StartAsync));
        await Task.WhenAll(_places.Select(JoinedAsync));
    }

    /// <summary>Has a member leave, and starts it again with the libraries of a release.</summary>
    public async Task RestartAsync(int number, ReleasedProgram program)
    {
        await LeaveAsync(number);
        var place = _places[number - 1];
        await StartAsync(place, program);
        await JoinedAsync(place);
    }

    public async Task LeaveAsync(int number)
    {
        Note($"{number} leaves");
        var (place, member) = await EndingAsync(number);
        _lastViews.Add(await member.LeaveAsync());
        place.Member = null;
    }

    /// <summary>Ends a member without a word.</summary>
    public async Task KillAsync(int number)
    {
        Note($"{number} is killed");
        var (place, member) = await EndingAsync(number);
        _lastViews.Add(await member.LookAsync());
        await member.KillAsync();
        place.Member = null;
    }

    /// <summary>Each member sets a tag, and a state for which no datagram has room.</summary>
    public async Task SayAsync(string value)
    {
        Note($"all say '{value}'");

        foreach (var place in Live)
        {
            var state = value.PadRight(StateBytes, '.');
            await place.Member!.AskAsync($"set {place.Name} {state}");
            _states[place.Name] = state;
            await TagAsync(place, value);
        }
    }

    /// <summary>Each member asks all for their names and beliefs, again if an answer was lost, until it has all.</summary>
    public Task QueryAsync() =>
        Task.WhenAll(
            Live.SelectMany(place => new[] { QueryAsync(place, "query name"), QueryAsync(place, "beliefs") })
        );

    /// <summary>Checks that all give each key to the same members. They must agree on the members before.</summary>
    public async Task CompareOwnersAsync(string strategy)
    {
        var owners = await Task.WhenAll(Live.Select(place => place.Member!.AskAsync($"owners {strategy}")));
        Assert.True(
            owners.DistinctBy(each => each.GetString()).Count() == 1,
            $"The members differ on the owners by {strategy}:\n{string.Join('\n', owners)}"
        );
    }

    /// <summary>A member begins a rotation of the keys. Waits until the new key is the only one at all.</summary>
    public async Task RotateAsync(int number)
    {
        Note($"{number} rotates the keys");
        var key = (await _places[number - 1].Member!.AskAsync("rotate")).GetString();
        await UntilAsync(views =>
            views.FirstOrDefault(view => view.Keys is not [var only] || only != key)?.ToString()
        );
    }

    /// <summary>Waits until all know the same members, what each says, and all states, and checks what happened until then.</summary>
    public async Task AgreeAsync()
    {
        await _load.EndAsync();
        Note($"all heard {_load.Published} events");
        await UntilAsync(views => Disagreement(views, isExact: true));
        _lastViews.AddRange(await LookAsync());

        // Otherwise the cluster would not have tested both releases.
        Assert.Equal(ReleasedProgram.All.Count, _lastViews.DistinctBy(view => view.Release).Count());

        Offenders.AssertNone(
            _lastViews.SelectMany(view =>
                view.Refused.Where(refused => Refusals.Unreadable.Contains(refused.Key))
                    .Select(refused =>
                        $"{view.Identity} ({view.Release}) refused {refused.Value} packets: {refused.Key}"
                    )
            )
        );
        Offenders.AssertNone(
            _lives
                .SelectMany(member => member.Downs)
                .Where(down => !_ended.TryGetValue(down.Identity, out var ended) || down.At < ended)
                .Select(down => $"{down.Identity} was declared Down, but ran: {down.Cause}")
        );
        Offenders.AssertNone(
            _lives
                .SelectMany(member => member.Heard)
                .Where(heard => heard.Value > 1)
                .Select(heard => $"{heard.Key} was heard {heard.Value} times by one member")
        );
    }

    public async ValueTask DisposeAsync()
    {
        await _load.DisposeAsync();

        foreach (var member in _lives)
        {
            await member.DisposeAsync();
        }

        foreach (var place in _places)
        {
            await place.DisposeAsync();
        }

        _folder.Dispose();
    }

    private async Task StartAsync(Place place, ReleasedProgram program)
    {
        var seeds = _places.Where(other => other != place).Select(other => other.EndPoint.ToString());
        var member = new MemberProcess(program, [$"{place.EndPoint}", place.Name, place.KeysPath, .. seeds]);
        place.Member = member;
        _lives.Add(member);
        place.PassOnTo(await member.StartedAsync());
        await TagAsync(place, "started");
    }

    /// <summary>Waits until a member knows all and all know it, and has it take part in the load.</summary>
    private async Task JoinedAsync(Place place)
    {
        Note($"{place.Name} joins");
        await UntilAsync(views => Disagreement(views, isExact: false));
        await UntilAsync(views =>
            views.FirstOrDefault(view => view.ProbesAnswered < JoinedProbes)?.ToString()
        );
        _load.Add(place.Member!);
    }

    /// <summary>Shown if the test fails.</summary>
    private void Note(string step) =>
        TestContext.Current.TestOutputHelper?.WriteLine($"{Stopwatch.GetElapsedTime(_began):g}: {step}");

    private async Task<(Place Place, MemberProcess Member)> EndingAsync(int number)
    {
        var place = _places[number - 1];
        var member = place.Member!;
        await _load.RemoveAsync(member);

        // A state that it set and has told no other member would end with it.
        await UntilAsync(views => Disagreement(views, isExact: false));
        _ended[(await member.LookAsync()).Identity] = Stopwatch.GetTimestamp();
        return (place, member);
    }

    private static async Task TagAsync(Place place, string value)
    {
        await place.Member!.AskAsync($"tag said {value}");
        place.Says = $"{place.Name} said={value}";
    }

    private async Task QueryAsync(Place place, string question)
    {
        var missing = Live.Select(other => other.Name).ToHashSet();
        var started = Stopwatch.GetTimestamp();

        while (missing.Count > 0)
        {
            Assert.True(
                Stopwatch.GetElapsedTime(started) < Deadline.Generous,
                $"{place.Name} gets no answer to '{question}' of {string.Join(", ", missing)}"
            );
            var answers = await place.Member!.AskAsync(question);
            missing.ExceptWith(answers.EnumerateObject().Select(answer => answer.Value.GetString()!));
        }
    }

    /// <summary>
    /// Who does not know what it should; null if all do. Unless it is to be exact, a member may know one that was killed.
    /// </summary>
    private string? Disagreement(View[] views, bool isExact)
    {
        var members = Live.Zip(views).ToDictionary(pair => pair.Second.Identity, pair => pair.First.Says);
        var wrong = views.FirstOrDefault(view =>
            members.Any(member => view.Members.GetValueOrDefault(member.Key) != member.Value)
            || (isExact && view.Members.Count != members.Count)
            || View.Text(view.States) != View.Text(_states)
        );
        return wrong is null ? null : $"{wrong}, and not [{View.Text(members)}] and [{View.Text(_states)}]";
    }

    private Task<View[]> LookAsync() => Task.WhenAll(Live.Select(place => place.Member!.LookAsync()));

    /// <summary>Looks at all members until nothing is wrong.</summary>
    private Task UntilAsync(Func<View[], string?> problem)
    {
        string? found = null;
        return Deadline.PollAsync(
            async () => (found = problem(await LookAsync())) is null,
            () => $"the end of this problem: {found}",
            MemberProcess.LookPause
        );
    }
}
