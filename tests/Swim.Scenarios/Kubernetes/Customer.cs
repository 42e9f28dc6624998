using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace Swim.Scenarios.Kubernetes;

/// <summary>What a page of the shop shows. <c>LoadedAt</c> tells one load of the prices at that pod from another.</summary>
internal sealed record Page(string Pod, bool IsLoggedIn, decimal Price, string LoadedAt);

/// <summary>A user who logs in once, and keeps that cookie and one antiforgery token for the whole test. No request is repeated.</summary>
internal sealed class Customer : IDisposable
{
    // The test's additions to the manifests give this token to the shop.
    private const string ControlToken = "the-token-of-the-test";
    private const string Product = "Fins";

    // A save may wait ten seconds for the cache of a frozen pod.
    private static readonly TimeSpan SaveTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);

    private readonly HttpClient _http = new(
        new SocketsHttpHandler
        {
            UseCookies = false,
            AllowAutoRedirect = false,
            UseProxy = false,
        }
    );
    private readonly List<string> _cookies = [];
    private string _token = "";

    /// <summary>The value of this user's header <c>Cookie</c>.</summary>
    public string Cookies => string.Join("; ", _cookies);

    public async Task LogInAsync(Uri shop)
    {
        await FetchTokenAsync(shop);
        using var response = await PostAsync(shop, "LogIn", new() { ["name"] = "ann" });
        KeepCookies(response, ".AspNetCore.Cookies");

        // A token is valid for one user.
        await FetchTokenAsync(shop);
    }

    /// <exception cref="HttpRequestException">The request has failed.</exception>
    /// <exception cref="OperationCanceledException">There was no answer in time.</exception>
    public async Task<Page> ReadAsync(Uri shop)
    {
        var html = await GetAsync(new(HttpMethod.Get, shop));
        return new Page(
            TextOf("instance"),
            TextOf("user") != "",
            decimal.Parse(TextOf($"price-{Product}"), CultureInfo.InvariantCulture),
            TextOf("cached")
        );

        string TextOf(string id) => Regex.Match(html, $"id=\"{id}\">([^<]*)").Groups[1].Value;
    }

    /// <summary>Returns false if the pod does not accept the token, which it also does not without the login.</summary>
    public async Task<bool> TrySaveAsync(Uri shop, decimal price)
    {
        using var response = await PostAsync(
            shop,
            "Price",
            new() { ["product"] = Product, ["price"] = $"{price}" }
        );
        return response.StatusCode switch
        {
            HttpStatusCode.Redirect => true,
            HttpStatusCode.BadRequest => false,
            var status => throw new HttpRequestException($"The form was answered with {status}."),
        };
    }

    /// <summary>Reads a route of the dashboard with its token, as an operator does.</summary>
    public Task<string> ReadDashboardAsync(Uri shop, string route) =>
        GetAsync(
            new(HttpMethod.Get, new Uri(shop, $"/swim/{route}"))
            {
                Headers = { Authorization = new("Bearer", ControlToken) },
            }
        );

    public void Dispose() => _http.Dispose();

    private async Task<string> GetAsync(HttpRequestMessage request)
    {
        using var response = await SendAsync(request, ReadTimeout);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    private async Task FetchTokenAsync(Uri shop)
    {
        using var response = await SendAsync(new(HttpMethod.Get, shop), SaveTimeout);
        KeepCookies(response, ".AspNetCore.Antiforgery");
        var html = await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
        _token = Regex
            .Match(html, "name=\"__RequestVerificationToken\"[^>]* value=\"([^\"]*)")
            .Groups[1]
            .Value;
    }

    private void KeepCookies(HttpResponseMessage response, string prefix) =>
        _cookies.AddRange(
            from cookie in response.Headers.TryGetValues("Set-Cookie", out var cookies) ? cookies : []
            where cookie.StartsWith(prefix, StringComparison.Ordinal)
            select cookie.Split(';')[0]
        );

    private Task<HttpResponseMessage> PostAsync(Uri shop, string handler, Dictionary<string, string> form)
    {
        form["__RequestVerificationToken"] = _token;
        var address = new Uri(shop, $"/?handler={handler}");
        return SendAsync(
            new(HttpMethod.Post, address) { Content = new FormUrlEncodedContent(form) },
            SaveTimeout
        );
    }

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, TimeSpan timeout)
    {
        using var _ = request;
        using var deadline = new CancellationTokenSource(timeout);

        // The Service chooses a pod for each connection, and HttpClient would hide a failure on a reused one.
        request.Headers.ConnectionClose = true;
        request.Headers.TryAddWithoutValidation("Cookie", Cookies);
        return await _http.SendAsync(request, deadline.Token);
    }
}
