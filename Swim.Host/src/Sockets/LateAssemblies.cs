namespace Swim.Host;

/// <summary>
/// R20.15: loads the assemblies that a member would otherwise first need while it runs. Loading takes a file descriptor, and .NET never tries
/// an assembly again that it could not load.
/// </summary>
internal static class LateAssemblies
{
    public static void Load()
    {
        Type[] types =
        [
            // System.Text.Json needs the first two.
            typeof(System.IO.Pipelines.PipeWriter),
            typeof(System.Text.RegularExpressions.Regex),
            typeof(System.Text.Json.JsonSerializer),
            typeof(System.Text.Encodings.Web.JavaScriptEncoder),
            typeof(System.Diagnostics.StackTrace),
            typeof(System.IO.Hashing.XxHash3),
            typeof(System.IO.Compression.DeflateStream),
            typeof(System.Linq.AsyncEnumerable),
            typeof(System.Net.Dns),
            // DnsResolver needs this one for the ids of its queries.
            typeof(System.Security.Cryptography.RandomNumberGenerator),
            typeof(System.Net.NetworkInformation.NetworkInterface),
        ];
        GC.KeepAlive(types);
    }
}
