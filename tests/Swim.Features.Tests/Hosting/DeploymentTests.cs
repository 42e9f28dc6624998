using System.Text.RegularExpressions;
using k8s;
using k8s.Models;
using Microsoft.AspNetCore.Http.Connections;

namespace Swim.Features.Tests;

/// <summary>The manifests that are offered are valid, and fit the options and each other.</summary>
public sealed class DeploymentTests
{
    private static readonly List<object> Manifests = KubernetesYaml.LoadAllFromString(
        File.ReadAllText(RepositoryFiles.PathOf("deploy/kubernetes.yaml")),
        strict: true
    );

    [Fact]
    public void The_members_find_each_other_by_the_headless_service()
    {
        var service = Assert.Single(Manifests.OfType<V1Service>());
        var members = Assert.Single(Manifests.OfType<V1StatefulSet>());
        Assert.Equal("None", service.Spec.ClusterIP);
        Assert.True(service.Spec.PublishNotReadyAddresses);
        Assert.Equal(service.Metadata.Name, members.Spec.ServiceName);
        Assert.Equal(service.Spec.Selector, members.Spec.Template.Metadata.Labels);
        Assert.Equal(members.Spec.Selector.MatchLabels, members.Spec.Template.Metadata.Labels);

        var container = Assert.Single(members.Spec.Template.Spec.Containers);
        var port = Assert.Single(service.Spec.Ports);
        Assert.Contains(container.Ports, other => other.ContainerPort == port.Port);
        Assert.Contains(container.Env, variable =>
            variable.Name == "Swim__Seeds__0" && variable.Value == $"{service.Metadata.Name}:{port.Port}"
        );
    }

    /// <summary>Only <c>.ci/kubernetes</c> runs that manifest, so this test notices a renamed field or setting sooner.</summary>
    [Fact]
    public void The_web_application_has_known_settings_and_its_headless_service_as_the_seed()
    {
        var manifests = KubernetesYaml.LoadAllFromString(
            RepositoryFiles.Read("deploy/web-app.yaml"),
            strict: true
        );
        var pod = Assert.Single(manifests.OfType<V1Deployment>()).Spec.Template;
        var headless = Assert.Single(manifests.OfType<V1Service>(), service =>
            service.Spec.ClusterIP == "None"
        );
        var settings = pod
            .Spec.Containers.Single()
            .Env.Where(variable => variable.Name.StartsWith("Swim__", StringComparison.Ordinal))
            .ToList();

        Assert.True(headless.Spec.PublishNotReadyAddresses);
        Assert.Equal(pod.Metadata.Labels, headless.Spec.Selector);
        Assert.Contains(settings, setting => setting.Value == $"{headless.Metadata.Name}:7946");
        Assert.All(settings, setting =>
            Assert.NotNull(typeof(SwimOptions).GetProperty(setting.Name.Split("__")[1]))
        );
    }

    /// <summary>Istio passes connections between pods only on the TCP ports of a Service, and guesses their protocol unless it is declared.</summary>
    [Fact]
    public void Each_headless_service_declares_the_TCP_port_of_the_members()
    {
        var services = AllManifests()
            .OfType<V1Service>()
            .Where(service => service.Spec.ClusterIP == "None")
            .ToList();

        Assert.NotEmpty(services);
        Assert.All(services, service =>
            Assert.Contains(service.Spec.Ports ?? [], port =>
                port is { Port: 7946, Protocol: null or "TCP", AppProtocol: "tcp" }
            )
        );
    }

    /// <summary>Linkerd otherwise waits for the first bytes of a connection, so the closed port of a crashed pod looks open.</summary>
    [Fact]
    public void Each_pod_and_each_headless_service_marks_the_port_of_the_members_as_opaque()
    {
        V1ObjectMeta[] marked =
        [
            .. AllManifests().OfType<V1Deployment>().Select(one => one.Spec.Template.Metadata),
            .. AllManifests().OfType<V1StatefulSet>().Select(one => one.Spec.Template.Metadata),
            .. AllManifests()
                .OfType<V1Service>()
                .Where(one => one.Spec.ClusterIP == "None")
                .Select(one => one.Metadata),
        ];

        Assert.NotEmpty(marked);
        Assert.All(marked, metadata =>
        {
            Assert.NotNull(metadata.Annotations);
            Assert.Contains("7946", metadata.Annotations["config.linkerd.io/opaque-ports"].Split(','));
        });
    }

    [Fact]
    public void The_web_application_reads_its_connection_string_from_a_Secret_that_the_guide_creates()
    {
        var container = AllManifests().OfType<V1Deployment>().Single().Spec.Template.Spec.Containers.Single();

        Assert.Matches(
            $"kubectl create secret generic {Assert.Single(container.EnvFrom).SecretRef.Name} .*ConnectionStrings__Shop=",
            RepositoryFiles.Read("docs/production.md")
        );
    }

    /// <summary>A check of the application's database fails on all instances at once, so the platform would send requests to none.</summary>
    [Fact]
    public void Each_readiness_probe_asks_only_the_check_of_Swim() =>
        Offenders.AssertNone(
            from file in RepositoryFiles.Files(".", ".md").Concat(RepositoryFiles.Files("samples", ".cs"))
            from probe in Regex.Matches(RepositoryFiles.Read(file), """MapHealthChecks\("/ready".*""")
            where !probe.Value.Contains("check.Name == \"swim\"", StringComparison.Ordinal)
            select $"{file}: {probe}"
        );

    /// <summary>nginx asks no health check, so it also sends requests to an instance that has not joined.</summary>
    [Theory]
    [InlineData("docs/production.md")]
    [InlineData("samples/Shop/Program.cs")]
    public void A_program_behind_a_shipped_proxy_holds_requests_until_it_has_joined(string file) =>
        Assert.Contains("app.UseSwimReadiness();", RepositoryFiles.Read(file));

    /// <summary>Without that, the scheduler counts the old pods of a rolling update, and usually leaves two of three new pods on one node.</summary>
    [Fact]
    public void Each_deployment_spreads_the_pods_of_one_release_over_the_nodes()
    {
        var deployments = AllManifests().OfType<V1Deployment>().ToList();

        Assert.NotEmpty(deployments);
        Assert.All(deployments, deployment =>
        {
            var pod = deployment.Spec.Template;
            var spread = Assert.Single(pod.Spec.TopologySpreadConstraints);
            Assert.Equal(pod.Metadata.Labels, spread.LabelSelector.MatchLabels);
            Assert.Equal(["pod-template-hash"], spread.MatchLabelKeys);
        });
    }

    [Fact]
    public void Each_pod_reads_its_key_from_a_Secret_that_the_manual_creates()
    {
        V1PodSpec[] pods =
        [
            .. AllManifests().OfType<V1Deployment>().Select(one => one.Spec.Template.Spec),
            .. AllManifests().OfType<V1StatefulSet>().Select(one => one.Spec.Template.Spec),
        ];

        Assert.NotEmpty(pods);
        Assert.Empty(AllManifests().OfType<V1Secret>());
        Assert.All(pods, pod =>
        {
            var container = pod.Containers.Single();
            var file = Assert.Single(container.Env, variable => variable.Name == "Swim__KeysFile").Value;
            var mount = Assert.Single(container.VolumeMounts, mount =>
                file == $"{mount.MountPath}/swim.keys"
            );
            var secret = pod.Volumes.Single(volume => volume.Name == mount.Name).Secret;
            Assert.NotNull(pod.SecurityContext.FsGroup);
            Assert.Contains(
                $"kubectl create secret generic {secret.SecretName} --from-file=swim.keys",
                RepositoryFiles.Read("deploy/README.md")
            );
        });
    }

    [Fact]
    public void Each_deployment_has_a_file_of_keys_and_acknowledges_no_risk() =>
        Offenders.AssertNone(
            from file in RepositoryFiles.Files("deploy", ".yaml", ".service")
            let text = RepositoryFiles.Read(file)
            where
                !Regex.IsMatch(text, "Swim__KeysFile|--keys ")
                || text.Contains("acknowledge", StringComparison.OrdinalIgnoreCase)
            select file
        );

    [Theory]
    [InlineData("compose.yaml")]
    [InlineData("swarm.yaml")]
    [InlineData("web-app.yaml")]
    public void An_application_behind_a_proxy_reads_the_address_of_its_visitor(string file) =>
        Assert.Matches(
            "ASPNETCORE_FORWARDEDHEADERS_ENABLED\\W+(value: \")?true",
            RepositoryFiles.Read("deploy", file)
        );

    /// <summary>The shop's hub is never quiet for that long, so <c>.ci/docker</c> cannot show this.</summary>
    [Theory]
    [InlineData("deploy/nginx.conf")]
    [InlineData("deploy/nginx-machines.conf")]
    [InlineData("samples/Blazor/README.md")]
    public void The_proxy_waits_longer_than_a_quiet_long_poll(string file)
    {
        var seconds = Regex.Match(RepositoryFiles.Read(file), @"proxy_read_timeout (\d+)s;").Groups[1].Value;

        Assert.True(int.TryParse(seconds, out var timeout), "nginx waits only 60 seconds by default");
        Assert.True(timeout > new LongPollingOptions().PollTimeout.TotalSeconds);
    }

    /// <summary>Without a launch profile, <c>dotnet run</c> means Production, where a service needs seeds and a key.</summary>
    [Fact]
    public void Each_sample_service_runs_in_Development_or_has_a_key() =>
        Offenders.AssertNone(
            from program in RepositoryFiles.Files("samples", ".cs")
            let code = RepositoryFiles.Read(program)
            let profile = RepositoryFiles.PathOf(
                Path.GetDirectoryName(program)!,
                "Properties",
                "launchSettings.json"
            )
            where
                code.Contains("AddSwim()", StringComparison.Ordinal)
                && !code.Contains("Swim:Keys", StringComparison.Ordinal)
            where
                !File.Exists(profile)
                || !File.ReadAllText(profile).Contains("\"Development\"", StringComparison.Ordinal)
            select program
        );

    /// <summary>A network policy can name only TCP, UDP and SCTP.</summary>
    [Fact]
    public void No_page_asks_for_a_network_policy_that_allows_ICMP() =>
        Offenders.AssertNone(
            from page in RepositoryFiles.Files(".", ".md")
            where
                Regex.IsMatch(
                    RepositoryFiles.Read(page),
                    @"network polic[^.|]*\ballow[^.|]*ICMP",
                    RegexOptions.IgnoreCase
                )
            select page
        );

    [Fact]
    public void The_pods_start_from_a_local_image_in_a_restricted_namespace()
    {
        var container = Manifests.OfType<V1StatefulSet>().Single().Spec.Template.Spec.Containers.Single();
        Assert.Equal("IfNotPresent", container.ImagePullPolicy);
        Assert.Equal("/ready", container.ReadinessProbe.HttpGet.Path);
        Assert.Distinct(container.Ports.Select(port => port.ContainerPort));
        Assert.True(
            container.SecurityContext
                is {
                    RunAsNonRoot: true,
                    AllowPrivilegeEscalation: false,
                    SeccompProfile.Type: "RuntimeDefault",
                    Capabilities.Drop: ["ALL"]
                }
        );
    }

    [Theory]
    [InlineData("10.0.0.7", "10.0.0.7:7946")]
    [InlineData("fd00::7", "[fd00::7]:7946")]
    public void Every_setting_is_an_option_that_can_be_used(string pod, string bound)
    {
        var container = Manifests.OfType<V1StatefulSet>().Single().Spec.Template.Spec.Containers.Single();
        using var folder = new Folder();
        File.WriteAllText(folder["swim.keys"], SwimKey.Create().Reveal());
        var settings = container
            .Env.Where(variable => variable.Name.StartsWith("Swim__", StringComparison.Ordinal))
            .Select(variable =>
                (
                    Key: variable.Name["Swim__".Length..].Replace("__", ":", StringComparison.Ordinal),
                    Value: (variable.Value ?? "peer-list-0")
                        .Replace("/etc/swim/swim.keys", folder["swim.keys"], StringComparison.Ordinal)
                        .Replace("$(POD_IP)", pod, StringComparison.Ordinal)
                )
            )
            .ToArray();

        Assert.All(settings, setting =>
            Assert.NotNull(typeof(SwimOptions).GetProperty(setting.Key.Split(':')[0]))
        );

        SwimNodeOptions? node = null;
        using var host = TestHost.Create(services =>
            services
                .AddSwim(options => options.ConfigureNode = made => node = made)
                .Bind(TestHost.Configuration(settings))
        );
        _ = host.Services.GetMemberSettings("");
        Assert.Equal((bound, "peer-list-0"), (node!.BindEndPoint.ToString(), node.Name));
    }

    private static IEnumerable<object> AllManifests() =>
        RepositoryFiles
            .Files("deploy", ".yaml")
            .Where(file => Path.GetFileName(file) is not ("compose.yaml" or "swarm.yaml"))
            .SelectMany(file => KubernetesYaml.LoadAllFromString(RepositoryFiles.Read(file), strict: true));
}
