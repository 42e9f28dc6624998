namespace Swim.AspNetCore.Tests.Support;

/// <summary>What a dashboard answered.</summary>
internal sealed record Reply(HttpResponseMessage Response, string Body)
{
    public HttpStatusCode StatusCode => Response.StatusCode;

    public void AssertError(HttpStatusCode status, string words)
    {
        Assert.Equal(status, StatusCode);
        Assert.Contains(words, JsonElement.Parse(Body).Text("error"));
    }
}

internal static class JsonText
{
    public static string? Text(this JsonElement json, string name) => json.GetProperty(name).GetString();
}
