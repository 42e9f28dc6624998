using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Host;

/// <summary>
/// The dashboard pages that one member can show: its own, and those that it relays from other members. Nothing is sent while no page is
/// being viewed. Any thread may use it.
/// </summary>
internal sealed class MemberPages
{
    private const int MaxPages = 32;
    private const int MaxTextLength = 1024;

    // The most members that are asked for a page. Each may wait two seconds for reports and two for the page, and the tool waits ten seconds in all.
    private const int MaxRelayAttempts = 2;
    private static readonly TimeSpan RelayTimeout = TimeSpan.FromSeconds(4.5);

    // The pages of this library keep this order in the navigation, and all others follow by name.
    private static readonly string[] Order =
    [
        "jobs",
        "workers",
        "caches",
        "presence",
        "limits",
        "witness",
        "services",
        "ownership",
        "messages",
        "state",
    ];

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, ServedPage> _pages = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, RelayedPage> _relayed = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, ServedPage> _fallbacks = new(StringComparer.Ordinal);
    private readonly ISwimCluster _cluster;
    private readonly PageCalls _calls;
    private readonly TimeProvider _clock;
    private readonly Predicate<IReadOnlyDictionary<string, string>>? _isInsider;
    private readonly RecentResult<JsonElement> _wholeList;
    private readonly RecentResult<JsonElement> _briefList;

    /// <param name="node">The node of that member; null for a substitute without sockets.</param>
    public MemberPages(ISwimCluster cluster, SwimNode? node)
    {
        var options = node?.Options;
        var messenger = options is { HasMessages: true } ? (NodeMessenger)node!.Messenger : null;
        _cluster = cluster;
        _isInsider = node?.Context.IsInsider;
        _calls = new PageCalls(cluster, messenger);
        _clock = options?.TimeProvider ?? TimeProvider.System;
        _wholeList = new RecentResult<JsonElement>(() => BuildListAsync(new()));
        _briefList = new RecentResult<JsonElement>(() => BuildListAsync(new(IsBrief: true)));

        // Every member has these two, so they are never relayed.
        Keep(new StatePage(node));
        Keep(new MessagesPage(messenger));
    }

    /// <summary>Adds a page, and announces it to the other members.</summary>
    /// <exception cref="ArgumentException">The name of the page is not valid, or is taken.</exception>
    public void Add(IDashboardPage page)
    {
        RequireName(page.Name);

        lock (_lock)
        {
            if (_pages.ContainsKey(page.Name))
            {
                throw new ArgumentException(
                    $"This member has two pages named '{page.Name}'. Add each page once, and give each its own Name."
                );
            }

            _calls.Serve(page.Name, Keep(page));
        }
    }

    /// <summary>Returns the page that all parts of a feature share, such as all caches. It is null if a page of the user has that name.</summary>
    public TPage? GetOrAdd<TPage>(string name, Func<TPage> create)
        where TPage : class, IDashboardPage
    {
        lock (_lock)
        {
            if (!_pages.ContainsKey(name))
            {
                Add(create());
            }

            return Find(name) as TPage;
        }
    }

    /// <summary>Adds, once, a page that this member shows only while no running member has a page of that name. The page is not announced.</summary>
    public void AddFallback<TPage>(string name)
        where TPage : IDashboardPage, new() =>
        _fallbacks.GetOrAdd(name, _ => new ServedPage(new TPage(), _cluster, _calls, _clock));

    /// <summary>Returns the reports of all members for a page that this member has, as its next reader would get them.</summary>
    public Task<IReadOnlyList<PageReport>> ReportsAsync(string name, CancellationToken stop) =>
        _pages[name].ReportsAsync(stop);

    public IDashboardPage? Find(string name) => _pages.GetValueOrDefault(name)?.Page;

    /// <summary>Lets other members ask for the message counts of this one.</summary>
    public void AnnounceMessages() => _calls.Serve(MessagesPage.PageName, _pages[MessagesPage.PageName]);

    /// <summary>The name, the title and the problems of each page that is in use.</summary>
    public Task<JsonElement> ListAsync(bool isBrief, CancellationToken stop) =>
        (isBrief ? _briefList : _wholeList).GetAsync(stop);

    /// <exception cref="ArgumentException">The name or the text is out of bounds.</exception>
    public async Task<JsonObject> ReadAsync(
        string name,
        PageQuery query,
        bool mayControl,
        CancellationToken stop
    )
    {
        RequireName(name);
        RequireText(query.LookUp);

        if (_pages.TryGetValue(name, out var own))
        {
            return await own.ReadAsync(query, mayControl, stop).ConfigureAwait(false);
        }

        if (FindRelayed(name) is not { } relayed)
        {
            return await ReadAbsentAsync(name, query, stop).ConfigureAwait(false);
        }

        var page = JsonObject.Create(await relayed.ReadAsync(query, stop).ConfigureAwait(false))!;

        // Only the dashboard of a member that has the page can reveal its protected values.
        page["revealLabel"] = null;
        return page;
    }

    /// <summary>
    /// Carries out an action here, or at one member that has the page. A failed call is never repeated, because the action may have taken effect.
    /// </summary>
    /// <exception cref="ArgumentException">The page, the action or its argument is unknown.</exception>
    /// <exception cref="InvalidOperationException">The action is not possible now, or its outcome is not known.</exception>
    public async Task<JsonObject> ActAsync(
        string name,
        string action,
        string argument,
        CancellationToken stop
    )
    {
        RequireName(name);
        RequireText(argument);

        if (_pages.TryGetValue(name, out var own))
        {
            return await own.ActAsync(action, argument, stop).ConfigureAwait(false);
        }

        if (_calls.MembersWith(name) is not [var member, ..])
        {
            throw new ArgumentException(
                $"No member has the page {name}. Start a member that uses the feature."
            );
        }

        var result = await ActAtAsync(member, name, action, argument, TimeSpan.FromDays(1), stop)
            .ConfigureAwait(false);

        // The next reading must show the effect.
        _relayed.TryRemove(name, out _);
        return result;
    }

    /// <summary>Carries out an action at the given peer. A page uses this to fetch data that does not belong in a report.</summary>
    /// <inheritdoc cref="ActAsync" path="/exception"/>
    public async Task<JsonObject> ActAtAsync(
        NodeIdentity member,
        string name,
        string action,
        string argument,
        TimeSpan timeout,
        CancellationToken stop
    )
    {
        var call = new PageCall(PageCall.Act, argument, action);
        var answer = await _calls.CallAsync(member, name, call, timeout, stop).ConfigureAwait(false);
        var reply =
            answer.ValueKind == JsonValueKind.Object
                ? JsonObject.Create(answer)!
                : throw new InvalidOperationException(
                    $"The reply of {member.EndPoint} is not a JSON object."
                );

        return reply["invalid"] is { } invalid ? throw new ArgumentException(invalid.ToString())
            : reply["refused"] is { } refused ? throw new InvalidOperationException(refused.ToString())
            : reply;
    }

    private static bool IsName(string? name) =>
        name is { Length: >= 1 and <= 40 }
        && name.All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter == '-');

    private static void RequireName(string name)
    {
        if (!IsName(name))
        {
            throw new ArgumentException(
                "The name of a page must have 1 to 40 lower case letters, digits and hyphens, such as jobs."
            );
        }
    }

    private static void RequireText(string? text)
    {
        if (text is { Length: > MaxTextLength })
        {
            throw new ArgumentException($"The text must have at most {MaxTextLength} characters.");
        }
    }

    /// <summary>Reads a page that no running member has. If its members are down, the feature is out of service rather than unused.</summary>
    private async Task<JsonObject> ReadAbsentAsync(string name, PageQuery query, CancellationToken stop)
    {
        var page = _fallbacks.TryGetValue(name, out var fallback)
            ? await fallback.ReadAsync(query, mayControl: false, stop).ConfigureAwait(false)
            : PageDocument.Unused(name);
        var snapshot = _cluster.Snapshot;
        var down = _calls.SilentMembers[name].Select(member => PageMember.Of(snapshot, member));
        return down.Order(PageOrder.OfMembers).ToList() is [_, ..] members
            ? PageDocument.Absent(page, members, PageMember.Of(snapshot, snapshot.Identity))
            : page;
    }

    private ServedPage Keep(IDashboardPage page) =>
        _pages[page.Name] = new ServedPage(page, _cluster, _calls, _clock) { IsInsider = _isInsider };

    /// <summary>
    /// Returns the relay for a page; null if no peer has the page. Only pages that exist get a relay, because any client can ask for any name.
    /// </summary>
    private RelayedPage? FindRelayed(string name)
    {
        if (_calls.MembersWith(name) is [])
        {
            return null;
        }

        if (!_relayed.ContainsKey(name))
        {
            foreach (var gone in _relayed.Keys.Except(_calls.Names))
            {
                _relayed.TryRemove(gone, out _);
            }
        }

        return _relayed.GetOrAdd(name, _ => new RelayedPage(query => FetchAsync(name, query)));
    }

    /// <summary>Fetches a page from a peer that has it. The fetch cannot be cancelled, because several requests share it.</summary>
    private async Task<JsonElement> FetchAsync(string name, PageQuery query)
    {
        string? failure = null;

        foreach (var member in _calls.MembersWith(name).Take(MaxRelayAttempts))
        {
            try
            {
                var page = await _calls
                    .CallAsync(
                        member,
                        name,
                        new PageCall(PageCall.Read, query.LookUp, Brief: query.IsBrief),
                        RelayTimeout,
                        CancellationToken.None
                    )
                    .ConfigureAwait(false);

                if (PageReplies.IsPage(page))
                {
                    return page;
                }

                failure = $"The reply of {member.EndPoint} is not a page.";
            }
            catch (InvalidOperationException exception)
            {
                failure = exception.Message;
            }
        }

        var substitute = failure is null ? PageDocument.Unused(name) : PageDocument.Failed(name, failure);
        return JsonElement.Parse(substitute.ToJsonString());
    }

    private async Task<JsonElement> BuildListAsync(PageQuery query)
    {
        var names = _pages
            .Keys.Union(_fallbacks.Keys)
            .Union(_calls.Names.Concat(_calls.SilentMembers.Select(page => page.Key)).Where(IsName))
            .OrderBy(name => (uint)Array.IndexOf(Order, name))
            .ThenBy(name => name, StringComparer.Ordinal)
            .Take(MaxPages)
            .ToList();
        var reading = names.Select(name => ReadAsync(name, query, mayControl: false, CancellationToken.None));
        var pages = await Task.WhenAll(reading).ConfigureAwait(false);
        var entries = names.Zip(pages).Where(one => PageDocument.IsUsed(one.Second));

        // A JsonElement, unlike a JsonNode, is safe for concurrent use by the requests that share the result.
        return JsonElement.Parse(
            PageDocument
                .ArrayOf(entries.Select(one => PageDocument.EntryOf(one.First, one.Second)))
                .ToJsonString()
        );
    }
}
