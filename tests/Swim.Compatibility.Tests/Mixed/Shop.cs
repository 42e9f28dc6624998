using System.Buffers.Text;

namespace Swim.Compatibility.Tests.Mixed;

/// <summary>One process of <c>ShopService</c>, the web application of the released program.</summary>
/// <param name="Name">The name of its member.</param>
/// <param name="Program">The program and the libraries that it runs with.</param>
/// <param name="Process">Its process.</param>
/// <param name="Address">The address of its member.</param>
/// <param name="Url">The address of its web server.</param>
internal sealed record Shop(
    string Name,
    ReleasedProgram Program,
    MemberProcess Process,
    IPEndPoint Address,
    Uri Url
)
{
    public const string Anonymous = "anonymous";

    // Each request names its own cookie, and all requests to one shop come from one port.
    private static readonly HttpClient Http = new(
        new SocketsHttpHandler
        {
            UseCookies = false,
            UseProxy = false,
            MaxConnectionsPerServer = 1,
        }
    );

    /// <summary>Sends a command to the process, and returns the reply, which is a text or null.</summary>
    public async Task<string?> AskAsync(string line) => (await Process.AskAsync(line)).GetString();

    /// <summary>Repeats a command whose reply is a list of names, until the list has exactly the names of the expected shops.</summary>
    public Task UntilNamesAsync(string command, IEnumerable<Shop> expected) =>
        UntilTextsAsync(command, expected.Select(shop => shop.Name));

    /// <summary>Repeats a command whose reply is a list of texts, until the list has exactly the expected texts.</summary>
    public Task UntilTextsAsync(string command, IEnumerable<string> expected) =>
        Deadline.PollAsync(
            async () =>
            {
                var texts = (await Process.AskAsync(command)).Deserialize<string?[]>()!;
                return texts.Order().SequenceEqual(expected.Order());
            },
            () => $"'{command}' at {this} gives [{string.Join(", ", expected)}]",
            MemberProcess.LookPause
        );

    /// <summary>Reads a page of its dashboard until the rows of the table <c>members</c> meet a condition.</summary>
    public Task UntilRowsAsync(string page, Func<JsonElement[], bool> holds, string what)
    {
        var json = "";

        return Deadline.PollAsync(
            async () =>
            {
                json = await Http.GetStringAsync(new Uri(Url, $"/swim/pages/{page}"), Deadline.Token);
                var table = JsonElement
                    .Parse(json)
                    .GetProperty("tables")
                    .EnumerateArray()
                    .Single(table => table.GetProperty("name").GetString() == "members");
                return holds([.. table.GetProperty("rows").EnumerateArray()]);
            },
            () => $"the page of {this} shows that {what}: {json}",
            MemberProcess.LookPause
        );
    }

    /// <summary>Whether a row of a page is about this instance.</summary>
    public bool IsMemberOf(JsonElement row) =>
        row.GetProperty("member").GetProperty("name").GetString() == Name;

    /// <summary>Begins a session in the memory of this instance, and returns the cookies that a browser would send with the next visit.</summary>
    public async Task<string> BeginSessionAsync()
    {
        using var response = await Http.GetAsync(new Uri(Url, "/visits"), Deadline.Token);
        return string.Join(
            "; ",
            response.Headers.GetValues("Set-Cookie").Select(cookie => cookie.Split(';')[0])
        );
    }

    /// <summary>Makes a Data Protection key here, and logs a user in with it. The others can have that key only from this instance.</summary>
    public async Task<Login> LogInWithNewKeyAsync(string user)
    {
        var key = Guid.Parse((await AskAsync("new-key"))!);
        var cookie = "";

        // ASP.NET Core begins to use a new key only after a short delay.
        await Deadline.PollAsync(
            async () =>
            {
                using var response = await Http.GetAsync(new Uri(Url, $"/login/{user}"), Deadline.Token);
                cookie = response.Headers.GetValues("Set-Cookie").Single().Split(';')[0];
                return KeyOf(cookie) == key;
            },
            () => $"{this} uses its new key"
        );
        return new Login(user, cookie, key);
    }

    /// <summary>Returns the user that this instance takes the login for, or <see cref="Anonymous"/>.</summary>
    public Task<string> UserOfAsync(Login login) => RequestAsync(HttpMethod.Get, "/me", login.Cookie);

    public async Task<string> RequestAsync(
        HttpMethod method,
        string path,
        string cookies,
        string? body = null
    )
    {
        using var request = new HttpRequestMessage(method, new Uri(Url, path));
        request.Headers.Add("Cookie", cookies);
        request.Content = body is null ? null : new StringContent(body);
        using var response = await Http.SendAsync(request, Deadline.Token);
        Assert.True(response.IsSuccessStatusCode, $"{path} gives {response.StatusCode} at {this}");
        return await response.Content.ReadAsStringAsync(Deadline.Token);
    }

    public override string ToString() => $"{Name} ({Process})";

    /// <summary>A protected payload begins with four fixed bytes and the id of its key.</summary>
    private static Guid KeyOf(string cookie) =>
        new(Base64Url.DecodeFromChars(cookie.Split('=')[1]).AsSpan(4, 16));
}

/// <summary>The cookie of a user, with the id of the key that protects it.</summary>
internal sealed record Login(string User, string Cookie, Guid Key);
