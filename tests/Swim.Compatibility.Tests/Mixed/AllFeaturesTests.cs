namespace Swim.Compatibility.Tests.Mixed;

/// <summary>
/// A process of the previous release and a process of today form a cluster, and use all features at the same time, each in both directions.
/// </summary>
[Collection(nameof(MixedClusters))]
public sealed class AllFeaturesTests
{
    [Fact]
    public async Task Each_feature_works_between_the_previous_release_and_today()
    {
        await using var cluster = new ShopCluster();

        foreach (var program in ReleasedProgram.All)
        {
            await cluster.AddAsync(program);
        }

        var all = cluster.Serving.ToList();
        await Task.WhenAll(all.Select(shop => shop.UntilNamesAsync("members", all.Except([shop]))));

        await Task.WhenAll([
            .. all.Select(shop => EventArrivesAsync(shop, all)),
            .. all.Select(shop => MessagesArriveAsync(shop, all)),
            .. Pairs(all).Select(pair => QueryWaitsOnlyForItsHandlerAsync(pair.From, pair.To)),
            LeaseMovesToEachAsync(all),
            RemovalsArriveAsync("prices", all),
            RemovalsArriveAsync("rates", all),
            UseWebAsync(all),
            LimitIsSharedAsync(all),
            PresenceIsSharedAsync(all),
            StateChecks.WitnessWorksAsync(all),
            FlagsAreWatchedAsync(all),
            StateChecks.InvalidationsArriveAsync(all),
            cluster.JobsRunAsync(),
        ]);

        // A drain moves keys, which would disturb the checks of forwarding and of the rate limit.
        await EachGivesUpItsKeysWhileItDrainsAsync(all);
        await cluster.StopAndCheckRunsAsync();
    }

    private static IEnumerable<(Shop From, Shop To)> Pairs(List<Shop> shops) =>
        from one in shops
        from other in shops
        where one != other
        select (one, other);

    private static Task UntilAsync(Func<Task<bool>> holds, string what) =>
        Deadline.PollAsync(holds, () => what, MemberProcess.LookPause);

    private static Task HearsAsync(Shop shop, string text) =>
        Deadline.UntilAsync(() => shop.Process.Heard.ContainsKey(text), () => $"{shop} hears '{text}'");

    /// <summary>A member that has just joined may take an event for an old one, so the event is repeated.</summary>
    private static Task EventArrivesAsync(Shop from, List<Shop> all) =>
        UntilAsync(
            async () =>
            {
                await from.AskAsync($"publish {from.Name}");
                return all.TrueForAll(shop => shop.Process.Heard.ContainsKey(from.Name));
            },
            $"all hear an event of {from.Name}"
        );

    private static async Task MessagesArriveAsync(Shop from, List<Shop> all)
    {
        await from.UntilNamesAsync("receivers", all);
        await from.AskAsync("broadcast to-all");

        foreach (var to in all.Except([from]))
        {
            Assert.Equal($"{to.Name} answers hello", await from.AskAsync($"call {to.Name} hello"));
            await from.AskAsync($"send {to.Name} to-one");
            await HearsAsync(to, $"to-all from {from.Name}");
            await HearsAsync(to, $"to-one from {from.Name}");
        }
    }

    /// <summary>The reply would also name each member for which the query has waited in vain.</summary>
    private static Task QueryWaitsOnlyForItsHandlerAsync(Shop from, Shop to) =>
        from.UntilNamesAsync($"query stock-of-{to.Name}", [to]);

    private static async Task EachGivesUpItsKeysWhileItDrainsAsync(List<Shop> shops)
    {
        foreach (var draining in shops)
        {
            await draining.AskAsync("draining true");
            await Task.WhenAll(
                shops.Select(shop => shop.UntilNamesAsync("owners", shops.Except([draining])))
            );
            await draining.AskAsync("draining false");
            await Task.WhenAll(shops.Select(shop => shop.UntilNamesAsync("owners", shops)));
        }
    }

    /// <summary>Makes the holder's run fail repeatedly, until each instance has taken the lease over from another with a higher fencing token.</summary>
    private static async Task LeaseMovesToEachAsync(List<Shop> shops)
    {
        var successors = new HashSet<string>();
        var export = await AllRunAtHolderAsync(shops);
        var deadline = Deadline.Token;

        while (successors.Count < shops.Count)
        {
            deadline.ThrowIfCancellationRequested();
            var holder = shops.Single(shop => shop.Name == export.Holder);
            await holder.Process.AskAsync("fail-export");
            await UntilAsync(
                async () => await holder.AskAsync("exporter") is { } name && name != holder.Name,
                $"another member than {holder.Name} runs the job"
            );

            var next = await AllRunAtHolderAsync(shops);
            Assert.NotEqual(export.Holder, next.Holder);
            Assert.True(next.Number > export.Number, $"{next} follows {export}");
            successors.Add(next.Holder);
            export = next;
        }
    }

    /// <summary>Each member asks for an extra run, and all runs happen under one lease.</summary>
    private static async Task<Export> AllRunAtHolderAsync(List<Shop> shops)
    {
        var exports = new List<Export>();

        foreach (var shop in shops)
        {
            exports.Add((await shop.Process.AskAsync("export")).Deserialize<Export>()!);
        }

        var export = Assert.Single(exports.Distinct());
        Assert.Equal("Succeeded", export.Outcome);
        return export;
    }

    private static async Task RemovalsArriveAsync(string cache, List<Shop> shops)
    {
        foreach (var (from, to) in Pairs(shops))
        {
            await RemovalArrivesAsync(cache, "remove", from, to);
            await RemovalArrivesAsync(cache, "remove-tag", from, to);
        }
    }

    /// <summary>
    /// Checks that a removal reaches another instance. Clearing the whole cache also brings the new value, so the check repeats until a second entry
    /// has stayed cached.
    /// </summary>
    private static Task RemovalArrivesAsync(string cache, string removal, Shop from, Shop to)
    {
        var what = $"'{removal}' in the {cache} at {from.Name} reaches {to.Name}";

        return UntilAsync(
            async () =>
            {
                var key = $"{Guid.NewGuid()}";
                await ReadAsync($"other-{key}", "kept");
                await ReadAsync(key, "old");
                var isCached = await ReadAsync(key, "not-cached") == "old";
                await from.AskAsync($"{cache} {removal} {key}");
                await UntilAsync(async () => await ReadAsync(key, "new") != "old", what);
                return isCached && await ReadAsync($"other-{key}", "lost") == "kept";
            },
            $"{what}, without a clearing"
        );

        Task<string?> ReadAsync(string key, string source) => to.AskAsync($"{cache} read {key} {source}");
    }

    private static async Task LimitIsSharedAsync(List<Shop> shops)
    {
        var limit = new OrderLimit();

        foreach (var shop in shops)
        {
            await limit.BeginAtAsync(shop);
        }

        await limit.AssertExactAsync(shops);
    }

    private static async Task PresenceIsSharedAsync(List<Shop> shops)
    {
        foreach (var (from, to) in Pairs(shops))
        {
            await StateChecks.UserIsDisconnectedAsync(from, to);
        }
    }

    private static async Task FlagsAreWatchedAsync(List<Shop> shops)
    {
        foreach (var writer in shops)
        {
            await StateChecks.FlagIsWatchedAsync(writer, shops);
        }
    }

    /// <summary>A user logs in at one instance, and then chats and shops through it and through another.</summary>
    private static async Task UseWebAsync(List<Shop> shops)
    {
        foreach (var (from, to) in Pairs(shops))
        {
            var login = await from.LogInWithNewKeyAsync($"user-of-{from.Name}");
            Assert.Equal(login.User, await to.UserOfAsync(login));

            await RequestIsForwardedAsync(from, to, login);
            await StateChecks.SessionReturnsAsync(from, to);
            await StateChecks.ConnectionReturnsAsync(from, to, login);

            await HubReachesAsync(from, to, login);

            await from.AskAsync($"revoke {login.Key}");
            await UntilAsync(
                async () => await to.UserOfAsync(login) == Shop.Anonymous,
                $"{to.Name} refuses a key that {from.Name} has revoked"
            );
        }
    }

    private static async Task RequestIsForwardedAsync(Shop from, Shop to, Login login)
    {
        var cart = 0;
        await UntilAsync(
            async () =>
            {
                cart++;
                var owners = await Task.WhenAll(from.AskAsync($"owner {cart}"), to.AskAsync($"owner {cart}"));
                return owners.All(owner => owner == to.Name);
            },
            $"both agree that {to.Name} owns some cart"
        );

        // The owner can know the client's port only from the signed header of the instance that forwards.
        var port = await from.RequestAsync(HttpMethod.Get, "/port", login.Cookie);
        Assert.Equal(
            $"{to.Name} adds tea for {login.User} from port {port} at {from.Url.Authority}",
            await from.RequestAsync(HttpMethod.Post, $"/carts/{cart}", login.Cookie, "tea")
        );
        Assert.Equal(
            $"{to.Name} serves port {port} of {from.Name}",
            await from.RequestAsync(HttpMethod.Get, $"/carts/{cart}/entrance", login.Cookie)
        );
    }

    private static async Task HubReachesAsync(Shop from, Shop to, Login login)
    {
        await using var speaker = await ChatClient.ConnectAsync(from, login);
        await using var listener = await ChatClient.ConnectAsync(to, login);

        await speaker.InvokeAsync("Join", listener.Id, "lobby");
        await speaker.InvokeAsync("SayToAll", "all");
        await speaker.InvokeAsync("SayToGroup", "empty", "no group");
        await speaker.InvokeAsync("SayToGroup", "lobby", "group");
        await speaker.InvokeAsync("SayToUser", login.User, "user");
        await speaker.InvokeAsync("SayToClient", listener.Id, "client");

        Assert.Equal(["all", "group", "user", "client"], await listener.HearAsync(4));
        Assert.Equal(to.Name, await speaker.InvokeAsync("Ask", listener.Id));
    }

    /// <summary>An extra run of the job whose lease moves.</summary>
    private sealed record Export(string Holder, long Number, string Outcome);
}
