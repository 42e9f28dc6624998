using System.Collections.Concurrent;

namespace Swim.Host.Tests;

/// <summary>The baggage, spans and metrics of a handled call.</summary>
public sealed class HandlerTelemetryTests : HandlerTest
{
    [Fact]
    public async Task A_handler_has_the_baggage_of_its_sender_and_of_no_earlier_one()
    {
        var (caller, server) = await PairAsync("tenant", swim => swim.AddMessageHandler("tenant", Tell));
        var tenant = $"a, b=ö {new string('x', 4000)}";

        Assert.Equal($"{tenant} 1", await CallAsync(tenant));
        Assert.Equal(" 0", await CallAsync(null));
        Assert.Equal(" 0", await CallAsync(new string('x', TraceHeaders.MaxBaggageSize)));

        async Task<string> CallAsync(string? baggage)
        {
            using var request = new Activity("request").SetBaggage("tenant", baggage).Start();
            return await caller.CallAsync(server, "tenant", "", null, Deadline.Token);
        }

        static ValueTask Tell(IServiceProvider services, SwimMessage call, CancellationToken token)
        {
            call.Reply($"{Activity.Current?.GetBaggageItem("tenant")} {call.Baggage.Count}");
            return default;
        }
    }

    [Fact]
    public async Task A_call_is_one_trace_across_members_and_is_measured_at_both()
    {
        var name = $"traced-{Guid.NewGuid()}";
        var stopped = new ConcurrentQueue<Activity>();
        var spans = stopped.Where(span => IsOurs(span.OperationName));
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Swim",
            Sample = (ref options) =>
                IsOurs(options.Name) ? ActivitySamplingResult.AllDataAndRecorded : default,
            ActivityStopped = stopped.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        var (caller, server) = await PairAsync(name, swim => swim.AddMessageHandler(name, Echo));

        using var request = new Activity("request") { TraceStateString = "vendor=1" }.Start();
        await caller.CallAsync(MessageTarget.ResolvedBy(_ => new(server)), name, "?", null, Deadline.Token);
        await Deadline.UntilAsync(() => spans.Count() == 2, () => "both spans end");

        var (client, handler) = (
            spans.Single(span => span.Kind == ActivityKind.Client),
            spans.Single(span => span.Kind == ActivityKind.Server)
        );
        Assert.Equal(($"call {name}", request.SpanId), (client.OperationName, client.ParentSpanId));
        Assert.Equal(
            (request.TraceId, client.SpanId, "vendor=1"),
            (handler.TraceId, handler.ParentSpanId, handler.TraceStateString)
        );
        Assert.Equal("swim", handler.GetTagItem("messaging.system"));
        Assert.All(spans, span => Assert.Equal(server.EndPoint.Port, span.GetTagItem("server.port")));
        Assert.Equal(
            1,
            Metrics.Of(
                "messaging.client.operation.duration",
                ("messaging.operation.type", "send"),
                ("messaging.destination.name", name)
            )
        );

        string[] metrics =
        [
            "messaging.client.consumed.messages",
            "messaging.client.operation.duration",
            "messaging.client.sent.messages",
            "messaging.process.duration",
        ];
        Assert.All(metrics, metric =>
            Assert.Equal(
                1,
                Metrics.Of(metric, ("messaging.destination.name", name), ("server.address", "127.0.0.1"))
            )
        );

        bool IsOurs(string span) => span.EndsWith(name, StringComparison.Ordinal);
    }

    private static ValueTask Echo(IServiceProvider services, SwimMessage call, CancellationToken token)
    {
        call.Reply(call.Payload);
        return default;
    }
}
