using Swim.Host;
using static Swim.Scenarios.Docker.Containers;

namespace Swim.Scenarios.Docker;

/// <summary>Something that happens to the shop. No request may fail in an orderly step.</summary>
internal sealed record DockerStep(
    string Name,
    bool IsOrderly,
    int Replicas,
    Func<DockerRunner, Task> TakeAsync
);

/// <summary>How the shop is deployed with one of the files in <c>deploy</c>, and what then happens to it.</summary>
/// <param name="Label">The label of the shop's containers.</param>
/// <param name="StartAsync">Deploys three replicas.</param>
/// <param name="Steps">The steps, in their order. The faults hit the container that runs the scheduled job.</param>
internal sealed record Platform(string Label, Func<Task> StartAsync, DockerStep[] Steps)
{
    private const string FirstRuntime = "localhost/runtime:1";
    private const string SecondRuntime = "localhost/runtime:2";

    public static readonly Platform Compose = new(
        "com.docker.compose.service=web",
        () => UpAsync(FirstRuntime, "--build", "--wait"),
        [
            new("scale-out", IsOrderly: true, 5, _ =>
                UpAsync(FirstRuntime, "--no-recreate", "--scale=web=5")
            ),
            new("scale-in", IsOrderly: true, 3, _ => UpAsync(FirstRuntime, "--no-recreate")),
            new("kill", IsOrderly: false, 3, runner => runner.KillAsync()),
            new("disconnect", IsOrderly: false, 3, runner =>
                runner.InterruptAsync(
                    ["network", "disconnect", ShopNetwork],
                    ["network", "connect", "--alias=web", ShopNetwork]
                )
            ),
            new("pause", IsOrderly: false, 3, runner => runner.InterruptAsync(["pause"], ["unpause"])),
            new("new-version", IsOrderly: false, 3, runner =>
                runner.ReplaceAllAsync(() => UpAsync(SecondRuntime, "--build", "--wait"))
            ),
        ]
    );

    public static readonly Platform Swarm = new(
        "com.docker.swarm.service.name=shop_web",
        async () =>
        {
            await DockerAsync("swarm", "init", "--advertise-addr=127.0.0.1");
            await DeployStackAsync(FirstRuntime, "localhost/shop:1");
        },
        [
            new("update", IsOrderly: true, 3, runner =>
                runner.ReplaceAllAsync(() => DeployStackAsync(SecondRuntime, "localhost/shop:2"))
            ),
            new("new-key", IsOrderly: true, 3, ChangeKeyAsync),
            new("scale-out", IsOrderly: true, 5, _ =>
                DockerAsync("service", "scale", "--detach", "shop_web=5")
            ),
            new("kill", IsOrderly: false, 5, runner => runner.KillAsync()),
        ]
    );

    private static Task<string> UpAsync(string runtime, params string[] options) =>
        Tool.RunAsync([
            "env",
            $"RUNTIME_IMAGE={runtime}",
            .. "docker compose -f deploy/compose.yaml -f observed.yaml -f published.yaml up --detach --pull=never".Split(
                ' '
            ),
            .. options,
        ]);

    /// <summary>Changes the key of the stack in the three deployments of <c>deploy/README.md</c>.</summary>
    private static async Task ChangeKeyAsync(DockerRunner runner)
    {
        const string Keys = "deploy/secrets/swim.keys";
        const string Stack = "deploy/swarm.yaml";
        var (old, next) = ((await File.ReadAllTextAsync(Keys)).Trim(), SwimKey.Create().Reveal());
        var stack = await File.ReadAllTextAsync(Stack);
        string[][] rounds =
        [
            [old, next],
            [next, old],
            [next],
        ];

        foreach (var (round, keys) in rounds.Index())
        {
            await File.WriteAllLinesAsync(Keys, keys);
            await File.WriteAllTextAsync(Stack, stack.Replace("shop-keys-1", $"shop-keys-{round + 2}"));
            await runner.ReplaceAllAsync(() => DeployStackAsync(SecondRuntime, "localhost/shop:2"));
        }
    }

    private static async Task DeployStackAsync(string runtime, string image)
    {
        await DockerAsync(
            "build",
            "--file=deploy/shop.Dockerfile",
            "--build-arg=SDK_IMAGE",
            $"--build-arg=RUNTIME_IMAGE={runtime}",
            $"--tag={image}",
            "."
        );
        await Tool.RunAsync([
            "env",
            $"SHOP_IMAGE={image}",
            .. "docker stack deploy --with-registry-auth -c deploy/swarm.yaml -c observed.yaml --resolve-image=never shop".Split(
                ' '
            ),
        ]);
    }
}
