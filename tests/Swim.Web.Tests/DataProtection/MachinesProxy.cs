using System.Diagnostics;

namespace Swim.Web.Tests.DataProtection;

/// <summary>nginx with <c>deploy/nginx-machines.conf</c>, in which only the addresses and the places of files are changed.</summary>
internal sealed class MachinesProxy : IDisposable
{
    private const string Program = "/usr/sbin/nginx";

    private static readonly string[] TemporaryFiles = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];

    private readonly Folder _folder = new();
    private readonly Process _process;

    private MachinesProxy(string[] instances)
    {
        var address = $"127.0.0.1:{RedisServer.FreePort()}";
        var places = string.Concat(TemporaryFiles.Select(kind => $"{kind}_temp_path {kind}; "));
        var text = RepositoryFiles
            .Read("deploy/nginx-machines.conf")
            .Replace("listen 80;", $"listen {address};")
            .Replace("http {", $"http {{ access_log off; {places}");

        foreach (var (index, url) in instances.Index())
        {
            text = text.Replace($"10.0.0.{index + 1}:8080", new Uri(url).Authority);
        }

        File.WriteAllText(_folder["nginx.conf"], $"daemon off; master_process off; pid nginx.pid;\n{text}");
        Url = $"http://{address}";
        _process = Process.Start(Program, ["-p", _folder[""], "-c", "nginx.conf", "-e", "error.log"]);
    }

    public string Url { get; }

    public static void SkipIfMissing() =>
        Assert.SkipUnless(File.Exists(Program), $"There is no {Program}. On Debian, `apt install nginx`.");

    public static async Task<MachinesProxy> StartAsync(params string[] instances)
    {
        var proxy = new MachinesProxy(instances);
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
