using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Swim.Web.Tests.Forwarding.Support;
using Swim.Yarp;

namespace Swim.Web.Tests.Forwarding;

/// <summary>R29.4, R29.5: a client that the owner refuses directly is also refused through another instance, and one that it admits is admitted.</summary>
[Trait("Tier", "Slow")]
public sealed class AuthorizationTests : IDisposable
{
    private static readonly string[] Keys = ["route", "attribute", "callback"];
    private static readonly string[] Ways = [.. Keys, "affinity"];

    private readonly X509Certificate2 _customer = ShopCertificate.Create("customer");
    private readonly X509Certificate2 _stranger = ShopCertificate.Create("stranger");

    public void Dispose()
    {
        _customer.Dispose();
        _stranger.Dispose();
    }

    [Theory]
    [InlineData(true, InstanceCertificate.None, null)]
    [InlineData(true, InstanceCertificate.OnePerInstance, null)]
    [InlineData(false, InstanceCertificate.Shared, null)]
    [InlineData(false, InstanceCertificate.Shared, false)]
    [InlineData(true, InstanceCertificate.Shared, true)]
    public async Task R29_4_Each_rule_gives_a_forwarded_request_the_answer_of_a_direct_one(
        bool hasClusterKey,
        InstanceCertificate certificates,
        bool? afterMiddleware
    )
    {
        await using var app = new GuardedApplication
        {
            HasClusterKey = hasClusterKey,
            Certificates = certificates,
            ForwardAfterMiddleware = afterMiddleware,
        };
        await app.StartAsync();

        // An admitted client comes before a refused one, which then uses the same connection between the instances.
        (string Endpoint, Visitor Visitor, string Answer)[] cases =
        [
            ("certificate", new() { Certificate = _customer }, "200 b"),
            ("certificate", new(), "401 "),
            ("certificate", new() { Certificate = _stranger }, "401 "),
            ("certificate", new() { Listener = 0 }, "401 "),
            ("subject", new() { Certificate = _stranger }, "200 b CN=stranger"),
            ("subject", new(), "200 b "),
            ("address", new(), "200 b"),
            ("address", new() { IsBanned = true }, "401 "),
            ("port", new() { Listener = 2 }, "200 b"),
            ("port", new() { Listener = 1 }, "401 "),
            ("port", new() { Listener = 0 }, "401 "),
            ("port", new() { Headers = [ForgedConnection(app)] }, "401 "),
            ("items", new() { Listener = 2 }, "200 b True 2 internal"),
            ("items", new() { Listener = 1 }, "200 b False 1 public"),
            ("tls", new(), "200 b"),
            ("tls", new() { Listener = 0 }, "401 "),
            ("host", new() { Host = "admin.example" }, "200 b"),
            ("host", new(), "401 "),
            ("fallback", new() { Headers = ["X-User: ann"] }, "200 b"),
            ("fallback", new(), "401 "),
            ("fallback", new() { Headers = ["X-User: bob"] }, "403 "),
            ("api-key", new() { Headers = ["X-Key: right"] }, "200 b"),
            ("api-key", new() { Headers = ["X-Key: wrong"] }, "403 "),
            ("form", app.WithAntiforgeryToken(), "200 b"),
            ("form", new() { Form = new() { ["item"] = "tea" } }, "400 "),
        ];

        foreach (var way in Ways)
        {
            foreach (var (endpoint, visitor, answer) in cases)
            {
                await CompareAsync(app, way, endpoint, visitor, answer);
            }
        }

        Assert.Empty(await app.Owner.LoggedAsync(9));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(true)]
    public async Task A_forwarded_request_has_the_plain_features_of_its_client_and_none_of_the_first_instance(
        bool? afterMiddleware
    )
    {
        await using var app = new GuardedApplication { ForwardAfterMiddleware = afterMiddleware };
        await app.StartAsync();
        var insider = new Visitor { Listener = 2 };
        var outsider = new Visitor { Listener = 1 };

        foreach (var way in Ways)
        {
            await CompareAsync(app, way, "trusted", insider, "200 b");
            await CompareAsync(app, way, "trusted", outsider, "401 ");
            await CompareAsync(app, way, "untrusted", insider, "200 b");
            await CompareAsync(app, way, "untrusted", outsider, "401 ");
            await CompareAsync(app, way, "ends", outsider, "200 b");
            await CompareAsync(app, way, "site", insider, "200 b");
            await CompareAsync(app, way, "site", outsider, "401 ");
            await CompareAsync(
                app,
                way,
                "zone",
                insider,
                "200 b Zone { Name = internal, Level = 2, Day = Tuesday }"
            );
            await CompareAsync(app, way, "zone", outsider, "200 b Zone { Name = , Level = 1, Day = Monday }");
            await CompareAsync(app, way, "zone", new() { Listener = 0 }, "200 b ");
        }

        Assert.Empty(await app.Owner.LoggedAsync(10));
        Assert.Equal("200 3 features", await app.AskAsync(app.Owner, "route", "transport", outsider));
        Assert.Equal("200 0 features", await app.AskAsync(app.Entry, "route", "transport", outsider));
        Assert.Equal(2, (await app.Owner.LoggedAsync(10)).Count());
        Assert.Matches("^(401|500) ", await app.AskAsync(app.Entry, "route", "networks", outsider));

        // Both requests take the same connection between the instances.
        Assert.Equal("200 b", await app.AskAsync(app.Entry, "route", "fresh", outsider));
        Assert.Equal("200 b", await app.AskAsync(app.Entry, "route", "fresh", outsider));
    }

    [Theory]
    [InlineData("Swim.Web.Tests.Forwarding.AuthorizationTests+Level", "Value", "7", true)]
    [InlineData("Swim.Web.Tests.Forwarding.AuthorizationTests+Level", "Value", "seven", false)]
    [InlineData("Swim.Web.Tests.Forwarding.AuthorizationTests+Level", "Former", "7", false)]
    [InlineData("System.Object", "Value", "7", false)]
    [InlineData("A`1[[B, C]]", "Value", "7", false)]
    [InlineData("", "Value", "7", false)]
    public void R29_4_A_feature_is_copied_only_with_the_right_class_and_fields(
        string type,
        string property,
        string value,
        bool isCopied
    )
    {
        var carried = new CarriedFeature(type, new() { [$"<{property}>k__BackingField"] = value });

        Assert.Equal(isCopied ? new Level(7) : null, CarriedFeatures.Copy(typeof(Level), carried));
    }

    [Fact]
    public void Each_plain_value_is_the_same_after_its_copy()
    {
        object[] values =
        [
            "",
            true,
            'x',
            0.1 + 0.2,
            1.10m,
            DayOfWeek.Friday,
            DateTime.UnixEpoch.AddTicks(1),
            DateTimeOffset.MaxValue,
            TimeSpan.MinValue,
            Guid.AllBitsSet,
            IPAddress.Parse("fe80::1%2"),
            IPEndPoint.Parse("[::1]:80"),
        ];

        Assert.All(values, value => Assert.True(PlainValues.Includes(value.GetType())));
        Assert.Equal(
            values,
            values.Select(value => PlainValues.Parse(PlainValues.TextOf(value), value.GetType()))
        );
    }

    [Fact]
    public async Task R29_5_Without_a_cluster_key_only_an_instance_with_the_owners_own_certificate_can_name_that_of_a_client()
    {
        await using var app = new GuardedApplication
        {
            HasClusterKey = false,
            Certificates = InstanceCertificate.OnePerInstance,
        };
        await app.StartAsync();
        var customer = new Visitor { Certificate = _customer };

        foreach (var way in Ways)
        {
            await CompareAsync(app, way, "subject", new(), "200 b ");
            Assert.Equal("200 b ", await app.AskAsync(app.Entry, way, "subject", customer));
        }

        Assert.Contains("Swim:KeysFile", Assert.Single(await app.Owner.LoggedAsync(9)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_certificate_that_the_first_instance_asks_for_after_the_handshake_reaches_the_owner(
        bool hasClusterKey
    )
    {
        Assert.SkipWhen(OperatingSystem.IsMacOS(), "macOS cannot ask for a certificate after the handshake.");
        await using var app = new GuardedApplication
        {
            HasClusterKey = hasClusterKey,
            Certificates = InstanceCertificate.Shared,
            CertificateMode = ClientCertificateMode.DelayCertificate,
        };
        await app.StartAsync();

        foreach (var way in Keys)
        {
            await CompareAsync(app, way, "certificate", new() { Certificate = _customer }, "200 b");
            await CompareAsync(app, way, "certificate", new() { Certificate = _stranger }, "401 ");
        }
    }

    /// <summary>The header with which an instance would say that its client came to the internal port.</summary>
    private static string ForgedConnection(GuardedApplication app) =>
        $$"""Swim-Connection: {"Id":"1","Local":"{{new Uri(app.Owner.App.Urls.Last()).Authority}}","Tls":null,"Certificate":"","Items":null} 00ff""";

    private static async Task CompareAsync(
        GuardedApplication app,
        string way,
        string endpoint,
        Visitor visitor,
        string answer
    )
    {
        var name = $"{way} {endpoint} {visitor with { Certificate = null }} {visitor.Certificate?.Subject}";
        Assert.Equal(
            $"directly {answer}: {name}",
            $"directly {await app.AskAsync(app.Owner, way, endpoint, visitor)}: {name}"
        );
        Assert.Equal(
            $"forwarded {answer}: {name}",
            $"forwarded {await app.AskAsync(app.Entry, way, endpoint, visitor)}: {name}"
        );
    }

    private sealed record Level(int Value);
}
