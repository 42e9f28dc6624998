using System.Net;
using k8s;
using k8s.Autorest;
using k8s.Models;
using Swim.Host;

namespace Swim.Scenarios.Kubernetes;

/// <summary>A pod of the shop. It is ready if the Service sends requests to it.</summary>
internal sealed record Pod(string Name, Uri Address, bool IsReady, string Container, int Restarts);

/// <summary>The shop in Kubernetes. It is changed with kubectl, as an operator would do it.</summary>
internal sealed class Deployment(string logs) : IDisposable
{
    private const string Namespace = "shop";
    private const string Name = "web";

    private readonly k8s.Kubernetes _api = new(
        KubernetesClientConfiguration.BuildConfigFromConfigFile(
            Environment.GetEnvironmentVariable("KUBECONFIG")
        )
    );
    private readonly Dictionary<string, FileStream> _podLogs = [];

    public static Task KubectlAsync(params string[] arguments) => Tool.RunAsync(["kubectl", .. arguments]);

    /// <summary>The signal comes from outside the container, because its first process ignores KILL and STOP from inside.</summary>
    public static Task SignalAsync(Pod pod, string signal) =>
        Tool.RunAsync(["ctr", "-n", "k8s.io", "tasks", "kill", "--signal", signal, pod.Container]);

    /// <summary>Puts a new key into the Secret in place of the old one, and returns its id.</summary>
    public static Task<string> ReplaceKeyAsync() => WriteNewKeyAsync($"{Name}-swim");

    /// <summary>Creates or replaces a Secret with a new key, and returns the key's id.</summary>
    public static async Task<string> WriteNewKeyAsync(string secretName)
    {
        var key = SwimKey.Create();
        var secret = new V1Secret
        {
            ApiVersion = "v1",
            Kind = "Secret",
            Metadata = new() { Name = secretName },
            StringData = new Dictionary<string, string> { ["swim.keys"] = key.Reveal() },
        };
        await Tool.RunAsync(["kubectl", "apply", "-f", "-"], KubernetesJson.Serialize(secret));
        return key.Id;
    }

    /// <summary>Deploys the manifest into a namespace that enforces the level <c>restricted</c>, and returns the address of its Service.</summary>
    public async Task<Uri> CreateAsync(string overlay)
    {
        await KubectlAsync("create", "namespace", Namespace);
        await KubectlAsync("label", "namespace", Namespace, "pod-security.kubernetes.io/enforce=restricted");
        await ReplaceKeyAsync();
        var manifest = Path.Combine(logs, "shop.yaml");
        var shop = RepositoryFiles.PathOf("tests", "Swim.Scenarios", "Kubernetes", overlay);
        await KubectlAsync("kustomize", shop, "--load-restrictor=LoadRestrictionsNone", "--output", manifest);
        await KubectlAsync("apply", "-f", manifest);
        var service = await _api.CoreV1.ReadNamespacedServiceAsync(Name, Namespace);
        return new Uri($"http://{service.Spec.ClusterIP}");
    }

    /// <summary>All pods, including those that start or stop.</summary>
    public async Task<Pod[]> PodsAsync()
    {
        OpenLogs();
        var pods = await _api.CoreV1.ListNamespacedPodAsync(Namespace);
        return
        [
            .. from pod in pods.Items
            let container = pod.Status.ContainerStatuses?.Single()
            select new Pod(
                pod.Name(),
                new Uri($"http://{pod.Status.PodIP ?? "0.0.0.0"}:8080"),
                container?.Ready == true && pod.Metadata.DeletionTimestamp is null,
                container?.ContainerID?.Split('/')[^1] ?? "",
                container?.RestartCount ?? 0
            ),
        ];
    }

    /// <summary>Whether exactly the wanted pods exist, all of them up to date and ready.</summary>
    public async Task<bool> IsRolledOutAsync()
    {
        var deployment = await _api.AppsV1.ReadNamespacedDeploymentAsync(Name, Namespace);
        var (wanted, status) = (deployment.Spec.Replicas, deployment.Status);
        var pods = await PodsAsync();
        return status.ObservedGeneration == deployment.Generation()
            && (status.UpdatedReplicas, status.AvailableReplicas, pods.Length) == (wanted, wanted, wanted)
            && pods.All(pod => pod.IsReady);
    }

    /// <summary>Deletes a pod with grace, as the drain of a node does. Returns false if the disruption budget forbids that.</summary>
    public async Task<bool> TryEvictAsync(Pod pod)
    {
        try
        {
            var eviction = new V1Eviction { Metadata = new() { Name = pod.Name } };
            await _api.CoreV1.CreateNamespacedPodEvictionAsync(eviction, pod.Name, Namespace);
            return true;
        }
        catch (HttpOperationException error)
            when (error.Response.StatusCode == HttpStatusCode.TooManyRequests)
        {
            return false;
        }
    }

    /// <summary>Saves the logs of all containers that have run.</summary>
    public void Dispose()
    {
        OpenLogs();

        foreach (var (path, log) in _podLogs)
        {
            var pod = Path.GetRelativePath("/var/log/pods", path).Split('_')[1];
            using var copy = File.Create(Path.Combine(logs, $"{pod}.{Path.GetFileName(path)}"));
            log.CopyTo(copy);
            log.Dispose();
        }

        _api.Dispose();
    }

    /// <summary>The kubelet deletes a log with its pod, but an open file stays readable.</summary>
    private void OpenLogs()
    {
        lock (_podLogs)
        {
            try
            {
                foreach (
                    var path in Directory
                        .GetFiles("/var/log/pods", "*.log", SearchOption.AllDirectories)
                        .Except(_podLogs.Keys)
                        .ToList()
                )
                {
                    _podLogs[path] = File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
                }
            }
            catch (IOException)
            {
                // A pod has just been deleted. The next call opens the remaining logs.
            }
        }
    }
}
