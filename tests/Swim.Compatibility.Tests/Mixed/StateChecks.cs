namespace Swim.Compatibility.Tests.Mixed;

/// <summary>Checks that shops see each other's state: rows of the witness, flags, present users, sessions and connections.</summary>
internal static class StateChecks
{
    /// <summary>Each instance learns from all others that they renew their rows in the shared table.</summary>
    public static Task WitnessWorksAsync(IReadOnlyList<Shop> shops) =>
        Task.WhenAll(
            shops.Select(viewer =>
                viewer.UntilRowsAsync(
                    "witness",
                    rows =>
                        shops.All(shop =>
                            rows.Any(row => shop.IsMemberOf(row) && $"{row.GetProperty("status")}" == "ok")
                        ),
                    "all use the witness"
                )
            )
        );

    /// <summary>An instance writes a flag, and the watches of all these instances yield it in place of the former value.</summary>
    public static async Task FlagIsWatchedAsync(Shop writer, IReadOnlyList<Shop> watchers)
    {
        await writer.AskAsync($"flag writer {writer.Name}");
        await FlagIsAsync(writer.Name, watchers);
    }

    public static Task FlagIsAsync(string value, IReadOnlyList<Shop> watchers) =>
        Task.WhenAll(watchers.Select(watcher => watcher.UntilTextsAsync("flags", [$"writer={value}"])));

    /// <summary>Each instance's invalidations reach the handlers of all others. A new instance may clear its cache instead, so a text is repeated.</summary>
    public static async Task InvalidationsArriveAsync(IReadOnlyList<Shop> shops)
    {
        foreach (var from in shops)
        {
            var text = $"{Guid.NewGuid()}";
            await Deadline.PollAsync(
                async () =>
                {
                    await from.AskAsync($"invalidate {text}");
                    return shops.Except([from]).All(to => to.Process.Heard.ContainsKey(text));
                },
                () => $"all others get an invalidation of {from}",
                MemberProcess.LookPause
            );
        }
    }

    /// <summary>Checks that each user is still logged in. No request is repeated, because a user who is anonymous once has been logged out.</summary>
    public static async Task AllAreLoggedInAsync(IReadOnlyList<Login> logins, IReadOnlyList<Shop> shops)
    {
        foreach (var shop in shops)
        {
            foreach (var login in logins)
            {
                Assert.True(
                    await shop.UserOfAsync(login) == login.User,
                    $"{login.User} is logged out at {shop}"
                );
            }
        }
    }

    /// <summary>Connects a user to an instance. The user stays in the lobby until that instance stops.</summary>
    public static Task EnterLobbyAsync(Shop shop) => shop.AskAsync($"enter guest-of-{shop.Name} lobby idle");

    /// <summary>Each instance lists the users of exactly these instances.</summary>
    public static Task LobbyIsSharedAsync(IReadOnlyList<Shop> shops) =>
        Task.WhenAll(
            shops.Select(viewer =>
                viewer.UntilTextsAsync("present lobby", shops.Select(shop => $"guest-of-{shop.Name} idle"))
            )
        );

    public static async Task UserIsDisconnectedAsync(Shop from, Shop to)
    {
        var room = $"room-of-{to.Name}";
        await to.AskAsync($"enter {room} {room} typing");
        await from.UntilTextsAsync($"present {room}", [$"{room} typing"]);

        Assert.Equal(1, (await from.Process.AskAsync($"disconnect {room}")).GetInt32());
        await from.UntilTextsAsync($"present {room}", []);
    }

    public static async Task SessionReturnsAsync(Shop from, Shop to)
    {
        var cookies = await to.BeginSessionAsync();

        Assert.Equal($"visit 2 at {to.Name}", await from.RequestAsync(HttpMethod.Get, "/visits", cookies));
    }

    /// <summary>A client negotiates at one instance, and sends all further requests to another, which then has its user online.</summary>
    public static async Task ConnectionReturnsAsync(Shop from, Shop to, Login login)
    {
        await using var client = await ChatClient.ConnectAsync(to, login, through: from);
        await client.InvokeAsync("SayToClient", client.Id, "client");

        Assert.Equal(["client"], await client.HearAsync(1));
        await Deadline.PollAsync(
            async () => (await from.Process.AskAsync($"online {login.User}")).GetBoolean(),
            () => $"{login.User} is online at {from}",
            MemberProcess.LookPause
        );
    }
}
