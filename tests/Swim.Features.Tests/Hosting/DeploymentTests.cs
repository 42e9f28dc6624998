using System.Text.RegularExpressions;
using k8s;
using k8s.Models;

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
        Assert.Contains(
            container.Env,
            variable =>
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
        var headless = Assert.Single(
            manifests.OfType<V1Service>(),
            service => service.Spec.ClusterIP == "None"
        );
        var settings = pod.Spec.Containers.Single().Env.Where(variable => variable.Name != "POD_IP").ToList();

        Assert.True(headless.Spec.PublishNotReadyAddresses);
        Assert.Equal(pod.Metadata.Labels, headless.Spec.Selector);
        Assert.Contains(settings, setting => setting.Value == $"{headless.Metadata.Name}:7946");
        Assert.All(
            settings,
            setting => Assert.NotNull(typeof(SwimOptions).GetProperty(setting.Name.Split("__")[1]))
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
        Assert.All(
            services,
            service =>
                Assert.Contains(
                    service.Spec.Ports ?? [],
                    port => port is { Port: 7946, Protocol: null or "TCP", AppProtocol: "tcp" }
                )
        );
    }

    /// <summary>Without that, the scheduler counts the old pods of a rolling update, and usually leaves two of three new pods on one node.</summary>
    [Fact]
    public void Each_deployment_spreads_the_pods_of_one_release_over_the_nodes()
    {
        var deployments = AllManifests().OfType<V1Deployment>().ToList();

        Assert.NotEmpty(deployments);
        Assert.All(
            deployments,
            deployment =>
            {
                var pod = deployment.Spec.Template;
                var spread = Assert.Single(pod.Spec.TopologySpreadConstraints);
                Assert.Equal(pod.Metadata.Labels, spread.LabelSelector.MatchLabels);
                Assert.Equal(["pod-template-hash"], spread.MatchLabelKeys);
            }
        );
    }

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
        var settings = container
            .Env.Where(variable => variable.Name.StartsWith("Swim__", StringComparison.Ordinal))
            .Select(variable =>
                (
                    Key: variable.Name["Swim__".Length..].Replace("__", ":", StringComparison.Ordinal),
                    Value: (variable.Value ?? "peer-list-0").Replace(
                        "$(POD_IP)",
                        pod,
                        StringComparison.Ordinal
                    )
                )
            )
            .ToArray();

        Assert.All(
            settings,
            setting => Assert.NotNull(typeof(SwimOptions).GetProperty(setting.Key.Split(':')[0]))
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
