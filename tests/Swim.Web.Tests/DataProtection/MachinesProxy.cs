using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Swim.Web.Tests.DataProtection;

/// <summary>nginx with a shipped configuration, by default <c>deploy/nginx-machines.conf</c>, in which only the addresses and the places of files are changed.</summary>
internal sealed class MachinesProxy : IDisposable
{
    private const string Program = "/usr/sbin/nginx";

    private static readonly string[] TemporaryFiles = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];

    private readonly Folder _folder = new();
    private readonly Process _process;

    private MachinesProxy(string file, string[] instances)
    {
        var address = $"127.0.0.1:{RedisServer.FreePort()}";
        var places = string.Concat(TemporaryFiles.Select(kind => $"{kind}_temp_path {kind}; "));
        var text = RepositoryFiles.Read(file);

        if (file.EndsWith(".md", StringComparison.Ordinal))
        {
            text = text.Split("```nginx\n")[1].Split("```")[0];
        }

        text = Regex.Replace(text, @"(?m)^\s*(pid|error_log|access_log|resolver) .*;$", "");
        text = Regex
            .Replace(text, @"listen \S+;", $"listen {address};")
            .Replace("http {", $"http {{ access_log off; {places}")
            .Replace("$service:8080", new Uri(instances[0]).Authority);

        foreach (var (index, url) in instances.Index())
        {
            text = Regex.Replace(
                text,
                $@"server (10\.0\.0\.{index + 1}:8080|127\.0\.0\.1:500{index + 1}) ",
                $"server {new Uri(url).Authority} "
            );
        }

        File.WriteAllText(_folder["nginx.conf"], $"daemon off; master_process off; pid nginx.pid;\n{text}");
        Url = $"http://{address}";
        _process = Process.Start(Program, ["-p", _folder[""], "-c", "nginx.conf", "-e", "error.log"]);
    }

    public string Url { get; }

    public static void SkipIfMissing() =>
        Assert.SkipUnless(File.Exists(Program), $"There is no {Program}. On Debian, `apt install nginx`.");

    public static Task<MachinesProxy> StartAsync(params string[] instances) =>
        StartWithAsync("deploy/nginx-machines.conf", instances);

    /// <param name="file">A configuration of nginx, or a page that shows one.</param>
    /// <param name="instances">The addresses of three instances.</param>
    public static async Task<MachinesProxy> StartWithAsync(string file, params string[] instances)
    {
        var proxy = new MachinesProxy(file, instances);
        await Deadline.UntilAsync(
            () => File.Exists(proxy._folder["nginx.pid"]),
            () => $"nginx listens. {File.ReadAllText(proxy._folder["error.log"])}"
        );
        return proxy;
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        _folder.Dispose();
    }
}
