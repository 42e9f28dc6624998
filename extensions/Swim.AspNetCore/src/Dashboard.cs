using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>One mapped dashboard: its endpoints, and the monitor behind them.</summary>
internal sealed class Dashboard
{
    private readonly SwimDashboardOptions _options;
    private readonly Lazy<DashboardMonitor> _monitor;
    private readonly CancellationToken _stopping;
    private readonly EventStreams _streams;
    private readonly Access _access;
    private readonly Action<EndpointBuilder> _checkReaders;
    private readonly PageActions _actions;
    private readonly Lazy<BeliefGathering> _beliefs;
    private readonly Lazy<Doctor> _doctor;

    public Dashboard(
        IServiceProvider services,
        Func<IServiceProvider, ISwimCluster> resolve,
        SwimDashboardOptions options
    )
    {
        var lifetime = services.GetRequiredService<IHostApplicationLifetime>();
        _options = options;
        _stopping = lifetime.ApplicationStopping;
        _streams = new EventStreams(options.MaxEventStreams, _stopping);
        _actions = new PageActions(ClockOf(services));

        // The agent of the tool has a monitor that is older than its server.
        _monitor = new Lazy<DashboardMonitor>(() =>
            services.GetService<DashboardMonitor>() ?? Start(services, resolve(services))
        );
        _beliefs = new Lazy<BeliefGathering>(() =>
            new BeliefGathering(_monitor.Value.Cluster, ClockOf(services))
        );
        _doctor = new Lazy<Doctor>(() => new Doctor(_monitor.Value.Cluster, TimeProvider.System));
        var isDevelopment = services.GetService<IHostEnvironment>()?.IsDevelopment() == true;
        _access = new Access(options, isDevelopment, _monitor);

        // The authorization middleware builds all endpoints at startup. An exception after that would fail the requests of the whole application.
        _checkReaders = endpoint =>
        {
            if (
                options.ControlToken is null
                && !isDevelopment
                && !lifetime.ApplicationStarted.IsCancellationRequested
            )
            {
                Readers.RequireNamed(endpoint, services);
            }
        };

        // From the beginning, so that the timeline holds what happened before the first browser opened it.
        lifetime.WhenServing(() => _ = _monitor.Value);
    }

    /// <summary>Maps all endpoints into one route group, whose conventions therefore reach all of them.</summary>
    public IEndpointConventionBuilder Map(IEndpointRouteBuilder application, string pattern)
    {
        var group = application.MapGroup("");
        MapPage(group.MapGroup(pattern));
        Signpost.Map(group, pattern, handle => Guarded(RouteKind.Data, handle));

        IEndpointConventionBuilder conventions = group;

        // The readiness middleware recognizes the dashboard's endpoints by this metadata.
        conventions.WithMetadata(this);
        conventions.Finally(Protection.DisableOutputCache);
        conventions.Finally(_checkReaders);
        return conventions;
    }

    private void MapPage(IEndpointRouteBuilder endpoints)
    {
        GetFile(endpoints, "", PageAssets.SendPageAsync);

        foreach (var name in PageAssets.Names)
        {
            GetFile(endpoints, name, context => PageAssets.SendAsync(context, name));
        }

        GetJson(endpoints, "status", monitor => monitor.ReadStatus(), DashboardJson.Default.StatusView);
        GetJson(
            endpoints,
            "members",
            monitor => monitor.ReadMembers(),
            DashboardJson.Default.IReadOnlyListMemberView
        );
        GetJson(
            endpoints,
            "events",
            monitor => monitor.ReadEvents(),
            DashboardJson.Default.IReadOnlyListEventView
        );
        GetJson(
            endpoints,
            "probes",
            monitor => monitor.ReadProbes(),
            DashboardJson.Default.IReadOnlyListProbeView
        );
        GetJson(
            endpoints,
            "messages",
            monitor => monitor.ReadMessages(),
            DashboardJson.Default.IReadOnlyListMessageView
        );
        GetJson(
            endpoints,
            "counters",
            monitor => monitor.ReadCounters(),
            DashboardJson.Default.IReadOnlyListCounterView
        );
        Get(endpoints, "stream", context => WithMonitorAsync(context, _streams.SendAsync));
        GetJson(
            endpoints,
            "keys",
            monitor => KeyControl.Read(monitor.Cluster),
            DashboardJson.Default.KeysView
        );
        Get(endpoints, $"why/{{{MemberAddress.Name}}}", context =>
            WithMonitorAsync(context, (_, monitor) => Why.AnswerAsync(context, monitor.Cluster))
        );
        Get(endpoints, $"beliefs/{{{MemberAddress.Name}?}}", context =>
            WithMonitorAsync(context, (_, monitor) =>
                Beliefs.AnswerAsync(context, monitor.Cluster, _beliefs.Value)
            )
        );
        MapFeatures(endpoints);
        MapControls(endpoints);
    }

    private void MapFeatures(IEndpointRouteBuilder endpoints)
    {
        Get(endpoints, "doctor", context => WithMonitorAsync(context, (_, _) => ExamineAsync(context)));
        Get(endpoints, "pages", context =>
            WithMonitorAsync(context, (_, monitor) => Pages.ListAsync(context, monitor.Cluster))
        );
        Get(endpoints, "pages/{name}", context =>
            WithMonitorAsync(context, (_, monitor) => Pages.ReadAsync(context, monitor.Cluster))
        );
    }

    private async Task ExamineAsync(HttpContext context)
    {
        var view = await _doctor.Value.ExamineAsync().WaitAsync(context.RequestAborted).ConfigureAwait(false);
        await Answer
            .JsonAsync(context, StatusCodes.Status200OK, view, DashboardJson.Default.DoctorView)
            .ConfigureAwait(false);
    }

    private void MapControls(IEndpointRouteBuilder endpoints)
    {
        Post(endpoints, "pages/{name}", Pages.RevealAsync);
        Post(endpoints, "pages/{name}/{verb}", _actions.StartAsync);
        Post(endpoints, "actions/{id}", (context, _) => _actions.PollAsync(context));
        Post(endpoints, "keys/rotate", KeyControl.RotateAsync);
        Post(endpoints, "keys/install", KeyControl.InstallAsync);
        Post(endpoints, "keys/use", KeyControl.UseAsync);
        Post(endpoints, "keys/remove", KeyControl.RemoveAsync);
        Post(endpoints, "leave", Control.LeaveAsync);
        Post(endpoints, "publish", Control.PublishAsync);
        Post(endpoints, "query", Control.QueryAsync);
        Post(endpoints, "tags", MemberControl.ChangeTagsAsync);
        Post(endpoints, "join", MemberControl.JoinAsync);
        Post(endpoints, "remove", (context, cluster) =>
            MemberControl.RemoveAsync(context, cluster, _beliefs.Value)
        );
    }

    private DashboardMonitor Start(IServiceProvider services, ISwimCluster cluster)
    {
        var loggers = services.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance;
        var logger = loggers.CreateLogger("Swim.AspNetCore");
        var monitor = new DashboardMonitor(cluster, _options, ClockOf(services), logger);
        _ = Pool.Run(() => monitor.FollowAsync(_stopping));
        _ = Pool.Run(() => monitor.CountAsync(_stopping));
        return monitor;
    }

    private static TimeProvider ClockOf(IServiceProvider services) =>
        services.GetService<TimeProvider>() ?? TimeProvider.System;

    private void Get(IEndpointRouteBuilder endpoints, string path, RequestDelegate handle) =>
        MapRoute(endpoints, path, [HttpMethods.Get], RouteKind.Data, handle);

    // Load balancers and monitors ask for a page with HEAD.
    private void GetFile(IEndpointRouteBuilder endpoints, string path, RequestDelegate handle) =>
        MapRoute(endpoints, path, [HttpMethods.Get, HttpMethods.Head], RouteKind.File, handle);

    private void Post(
        IEndpointRouteBuilder endpoints,
        string path,
        Func<HttpContext, ISwimCluster, Task> handle
    ) =>
        MapRoute(endpoints, path, [HttpMethods.Post], RouteKind.Control, context =>
            WithMonitorAsync(context, (_, monitor) => Control.HandleAsync(context, monitor.Cluster, handle))
        );

    private void MapRoute(
        IEndpointRouteBuilder endpoints,
        string path,
        string[] methods,
        RouteKind kind,
        RequestDelegate handle
    ) => endpoints.MapMethods(path, methods, Guarded(kind, handle));

    private void GetJson<T>(
        IEndpointRouteBuilder endpoints,
        string path,
        Func<DashboardMonitor, T> read,
        JsonTypeInfo<T> type
    ) =>
        Get(endpoints, path, context =>
            WithMonitorAsync(context, (_, monitor) =>
                Answer.JsonAsync(context, StatusCodes.Status200OK, read(monitor), type)
            )
        );

    private RequestDelegate Guarded(RouteKind kind, RequestDelegate handle) =>
        async context =>
        {
            Protection.AddHeaders(context.Response.Headers);
            Protection.DisableOutputCache(context);

            var answering = await _access.CheckAsync(context, kind).ConfigureAwait(false) is { } refusal
                ? Answer.RefuseAsync(context, refusal)
                : handle(context);
            await answering.ConfigureAwait(false);
        };

    private async Task WithMonitorAsync(HttpContext context, Func<HttpContext, DashboardMonitor, Task> handle)
    {
        var monitor = _monitor.Value;
        await monitor.Ready.WaitAsync(context.RequestAborted).ConfigureAwait(false);
        await handle(context, monitor).ConfigureAwait(false);
    }
}
