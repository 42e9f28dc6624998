using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>
/// Warns of a dashboard that other machines can use without authorization.
/// <para>
/// The check needs the final metadata of the page, with the conventions of route groups and those added after <c>MapSwim</c>. The check must not build the
/// application's endpoints or ask its policy provider, because that code may not be ready at the start. So the check runs as soon as it knows enough: at the
/// start, when the routes are built, or at a request for the dashboard.
/// </para>
/// <para>
/// A server that listens only on loopback may still be behind a reverse proxy. Only a request shows that, so the first request that looks forwarded also
/// triggers the check.
/// </para>
/// </summary>
internal sealed partial class OpenDashboardWarning(
    IServiceProvider services,
    SwimDashboardOptions options,
    Func<ISwimCluster> member
)
{
    // UseForwardedHeaders moves the values of the X-Forwarded headers to the X-Original ones.
    private static readonly string[] ProxyHeaders =
    [
        "Forwarded",
        "Via",
        "X-Forwarded-For",
        "X-Forwarded-Host",
        "X-Forwarded-Proto",
        "X-Original-For",
        "X-Original-Host",
        "X-Original-Proto",
        "X-Real-IP",
    ];

    private volatile RouteEndpointBuilder? _page;
    private RouteEndpointBuilder? _unfinished;

    // Where other machines reach the server. It is null before the start, and while the server seems to be local.
    private volatile string? _exposure;
    private int _isChecked;

    private bool CanAnyCallerControl => options is { AllowControl: true, ControlToken: null };

    private ICollection<string> Addresses =>
        services.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses ?? [];

    private bool IsDue =>
        _isChecked == 0
        && _exposure is not null
        && member().FindContext()?.Checks.IsAcknowledged(ProductionCheck.OpenDashboard.Id) != true;

    /// <summary>Returns the builder to which the application adds its conventions.</summary>
    /// <param name="group">The dashboard's endpoints.</param>
    /// <param name="pattern">The path of the dashboard's page.</param>
    /// <param name="isInGroup">Whether the dashboard is in a route group of the application, whose conventions only routing knows.</param>
    public IEndpointConventionBuilder Register(
        IEndpointConventionBuilder group,
        string pattern,
        bool isInGroup
    )
    {
        var conventions = new DashboardConventions(group, pattern);
        group.WithMetadata(this).Finally(NoteEndpoint);
        services
            .GetRequiredService<IHostApplicationLifetime>()
            .WhenServing(() => NoteStart(isInGroup ? null : conventions));
        return conventions;
    }

    /// <summary>Notes whether a request for the dashboard has come through a proxy, and runs the check if it is due.</summary>
    public void Note(HttpRequest request)
    {
        // With its defaults nginx adds no header, but it speaks HTTP/1.0, which no browser does.
        if (
            _exposure is null
            && (HttpProtocol.IsHttp10(request.Protocol) || ProxyHeaders.Any(request.Headers.ContainsKey))
        )
        {
            _exposure = string.Join(", ", Addresses) + ", behind a proxy";
        }

        _ = CheckAsync(isInRequest: true);
    }

    /// <summary>
    /// Records the endpoint of the page, which is the first endpoint apart from the <see cref="Signpost"/>. Its metadata is final when routing builds the
    /// next endpoint. One endpoint suffices, because all endpoints of a dashboard have the same conventions.
    /// </summary>
    private void NoteEndpoint(EndpointBuilder endpoint)
    {
        if (
            _page is null
            && endpoint is RouteEndpointBuilder route
            && route.RoutePattern.RawText?.EndsWith(Signpost.Path, StringComparison.Ordinal) != true
        )
        {
            _page = _unfinished;
            _unfinished = route;
            _ = CheckAsync(isInRequest: false);
        }
    }

    private void NoteStart(DashboardConventions? conventions)
    {
        if (Addresses.Where(IsBeyondLoopback).ToList() is { Count: > 0 } open)
        {
            _exposure = string.Join(", ", open);
            _ = CheckAsync(isInRequest: false, conventions);
        }
    }

    private async Task CheckAsync(bool isInRequest, DashboardConventions? conventions = null)
    {
        if (!IsDue || services.GetService<ILoggerFactory>() is not { } loggers)
        {
            return;
        }

        var logger = loggers.CreateLogger("Swim.AspNetCore");

        try
        {
            if ((_page ?? conventions?.Preview(this)) is not { } page)
            {
                return;
            }

            if ((!isInRequest && HasOwnPolicyProvider()) || Interlocked.Exchange(ref _isChecked, 1) == 1)
            {
                return;
            }

            if (await AdviceAsync(new(page.Metadata)).ConfigureAwait(false) is { } advice)
            {
                var rights = CanAnyCallerControl
                    ? "see the members, their tags, the errors of jobs and the values of the shared state, run jobs, make this member leave, remove members and change the keys"
                    : "see the members, their tags, the errors of jobs and the keys of the shared state";
                var path = "/" + page.RoutePattern.RawText?.Trim('/');
                Report(logger, path, _exposure!, rights, options.AdviceWhenOpen ?? advice);
            }
        }
#pragma warning disable CA1031 // Conventions and the provider of policies are the application's code, and fail its requests too.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            LogUnchecked(logger, exception);
        }
    }

    private void Report(ILogger logger, string path, string addresses, string rights, string advice)
    {
        if (member().FindContext() is not { } context)
        {
            Log();
            return;
        }

        context.Checks.Set(
            ProductionCheck.OpenDashboard,
            $"The dashboard at {path} needs no authorization, and the server listens at {addresses}. {advice}.",
            Log
        );

        void Log() => LogOpen(logger, path, addresses, rights, advice);
    }

    /// <summary>
    /// Whether the application has its own policy provider. Resolving the provider is safe, because the authorization middleware has already created it.
    /// </summary>
    private bool HasOwnPolicyProvider() =>
        services.GetService<IAuthorizationPolicyProvider>() is { } provider
        && provider.GetType() != typeof(DefaultAuthorizationPolicyProvider);

    /// <summary>Returns what to change, or null if the dashboard is protected or is meant to be open.</summary>
    private async Task<string?> AdviceAsync(EndpointMetadataCollection metadata)
    {
        const string Protect =
            "Add .RequireAuthorization() to MapSwim, with authentication for the application";
        var asksForAuthorization = metadata.Any(item =>
            item is IAuthorizeData or AuthorizationPolicy or IAuthorizationRequirementData
        );

        if (metadata.GetMetadata<IAllowAnonymous>() is null)
        {
            var isProtected = asksForAuthorization || await HasFallbackPolicyAsync().ConfigureAwait(false);
            return isProtected ? null
                : CanAnyCallerControl ? $"{Protect}, or at least set ControlToken"
                : $"{Protect}, or .AllowAnonymous() if it is meant to be open";
        }

        // The metadata of outer groups comes before that of the dashboard's own.
        var own = metadata.SkipWhile(item => item != this).ToList();
        var isMeant =
            own.Exists(item => item is IAllowAnonymous) && !own.Exists(item => item is IAuthorizeData);
        return isMeant && !CanAnyCallerControl
            ? null
            : "AllowAnonymous on it or on its route group overrides all authorization. Remove that, and add .RequireAuthorization() to MapSwim";
    }

    private async Task<bool> HasFallbackPolicyAsync() =>
        services.GetService<IAuthorizationPolicyProvider>() is { } policies
        && await policies.GetFallbackPolicyAsync().ConfigureAwait(false) is not null;

    private static bool IsBeyondLoopback(string url) =>
        BindingAddress.Parse(url) is { IsUnixPipe: false, IsNamedPipe: false } address
        && !Protection.IsLoopback(address.Host);

    [LoggerMessage(
        2,
        LogLevel.Warning,
        "The dashboard at {Path} needs no authorization, and the server listens at {Addresses}. Anyone who reaches it can {Rights}. {Advice}"
    )]
    private static partial void LogOpen(
        ILogger logger,
        string path,
        string addresses,
        string rights,
        string advice
    );

    [LoggerMessage(3, LogLevel.Warning, "It could not be checked whether the dashboard needs authorization")]
    private static partial void LogUnchecked(ILogger logger, Exception exception);
}
