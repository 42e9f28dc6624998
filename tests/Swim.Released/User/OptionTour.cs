using System.Net;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Options;
using Swim.Host;
using Swim.Partitioning;
using Swim.Yarp;
using static Swim.Released.User.Tour;

namespace Swim.Released.User;

/// <summary>Uses a codec for identities, the strict mode, imported keys of logins, and keyed limiters.</summary>
internal static class OptionTour
{
    public static async Task RunAsync(CancellationToken stop)
    {
        UseIdentityCodec();
        var folder = Directory.CreateTempSubdirectory("swim-tour-");
        var defaultKeys = folder.CreateSubdirectory("default");
        var former = DataProtectionProvider.Create(defaultKeys, keys => keys.SetApplicationName("tour"));
        var login = former.CreateProtector("login").Protect("ann");

        await using (var app = BuildStrictSite(defaultKeys, folder.CreateSubdirectory("own")))
        {
            await app.StartAsync(stop);
            var options = app.Services.GetRequiredService<IOptions<SwimOptions>>().Value;
            Say(
                "the new settings",
                (options.StrictGuarantees, options.LeasesWaitForSeeds, options.SeedWarningDelay)
            );
            Say("a login from the default keys", app.Services.GetDataProtector("login").Unprotect(login));
            Say(
                "a strict worker",
                await app.Services.GetRequiredService<TaskCompletionSource<string>>().Task.WaitAsync(stop)
            );
            await UseKeyedLimitersAsync(app.Services, stop);
            await app.StopAsync(stop);
        }

        folder.Delete(recursive: true);
    }

    private static void UseIdentityCodec()
    {
        var whole = new SwimIdentityCodec<NodeIdentity>(Write, reader =>
            new(IPEndPoint.Parse(reader.ReadString()), reader.ReadUInt64())
        );
        var lossy = new SwimIdentityCodec<NodeIdentity>(Write, reader =>
            new(IPEndPoint.Parse(reader.ReadString()), reader.ReadUInt64() / 2)
        );
        NodeIdentity[] identities =
        [
            new(IPEndPoint.Parse("10.0.0.1:7946"), 7),
            new(IPEndPoint.Parse("10.0.0.2:7946"), 9),
        ];
        var member = new MemberRecord<NodeIdentity>(identities[0], 3, MemberStatus.Suspect, accuser: null);
        var bytes = new byte[whole.GetMemberSize(member)];
        whole.EncodeMember(member, bytes);

        Say("a member with an own codec", Convert.ToHexString(bytes));
        Say("the faults of a whole codec", SwimCodecCheck.FindFaults(whole, identities).Count);
        Say("a lossy codec has faults", SwimCodecCheck.FindFaults(lossy, identities).Count > 0);

        static void Write(BinaryWriter writer, NodeIdentity identity)
        {
            writer.Write($"{identity.EndPoint}");
            writer.Write(identity.Generation);
        }
    }

    private static WebApplication BuildStrictSite(DirectoryInfo defaultKeys, DirectoryInfo ownKeys)
    {
        var builder = WebApplication.CreateSlimBuilder([
            "Urls=http://127.0.0.1:0",
            "Swim:Bind=127.0.0.1:0",
            "Swim:StrictGuarantees=true",
            "Swim:LeasesWaitForSeeds=true",
            "Swim:SeedWarningDelay=7s",
            Acknowledged,
            $"ReadOnlyDataProtectionKeyDirectory={defaultKeys.FullName}",
        ]);
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(
            new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously)
        );
        builder
            .Services.AddDataProtection()
            .SetApplicationName("tour")
            .PersistKeysToSwim(ownKeys)
            .ImportDefaultKeysToSwim();
        builder
            .Services.AddSwim()
            .AddClusterRateLimits(options => options.BlockForOwner = true)
            .AddOwnerForwarding(options => options.ForwardAfterMiddleware = true)
            .AddKeyedWorkers<FirstRun>(
                (_, _) => Task.FromResult<IEnumerable<string>>(["north"]),
                options =>
                {
                    options.SettleTime = TimeSpan.FromSeconds(1);
                    options.HandOverAfterFailures = 2;
                }
            );
        return builder.Build();
    }

    private static async Task UseKeyedLimitersAsync(IServiceProvider services, CancellationToken stop)
    {
        var limit = services.GetSwimRateLimit("users").IgnoringCase();
        var hour = TimeSpan.FromHours(1);
        Func<string, RateLimiter>[] kinds =
        [
            user => limit.CreateFixedWindowLimiter(user, new() { PermitLimit = 1, Window = hour }),
            user =>
                limit.CreateSlidingWindowLimiter(
                    user,
                    new()
                    {
                        PermitLimit = 1,
                        Window = hour,
                        SegmentsPerWindow = 2,
                    }
                ),
            user =>
                limit.CreateTokenBucketLimiter(
                    user,
                    new()
                    {
                        TokenLimit = 1,
                        TokensPerPeriod = 1,
                        ReplenishmentPeriod = hour,
                    }
                ),
            user => limit.CreateConcurrencyLimiter(user, new() { PermitLimit = 1 }),
        ];

        foreach (var create in kinds)
        {
            using var first = await create("ann").AcquireAsync(1, stop);
            using var second = create("ANN").AttemptAcquire();
            using var other = create("bob").AttemptAcquire();
            Say("the permits of ann, ANN and bob", (first.IsAcquired, second.IsAcquired, other.IsAcquired));
        }
    }

    private sealed class FirstRun(TaskCompletionSource<string> begun) : ISwimKeyedWorker
    {
        public Task RunAsync(SwimKeyedWorkerRun run, CancellationToken cancellationToken)
        {
            begun.TrySetResult(run.Key);
            return Task.Delay(Timeout.Infinite, cancellationToken);
        }
    }
}
