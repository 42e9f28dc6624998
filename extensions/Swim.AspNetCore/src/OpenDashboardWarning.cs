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
/// It looks at the finished endpoints when the application has started, because only those have the conventions of route groups and the
/// ones that were added after <c>MapSwim</c>. It finds them by being a part of their metadata.
/// </para>
/// <para>
/// A server that listens only on loopback may still be behind a reverse proxy. Only a request shows that, so the first that looks
/// forwarded is checked too.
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

    private int _isChecked;

    private bool CanAnyCallerControl => options is { AllowControl: true, ControlToken: null };

    public void Register(RouteGroupBuilder dashboard)
    {
        dashboard.WithMetadata(this);
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(CheckAddresses);
    }

    /// <summary>Looks at a request that the dashboard is about to answer.</summary>
    public void Note(HttpRequest request)
    {
        // With its defaults nginx adds no header, but it speaks HTTP/1.0, which no browser does.
        if (
            _isChecked == 0
            && (HttpProtocol.IsHttp10(request.Protocol) || ProxyHeaders.Any(request.Headers.ContainsKey))
        )
        {
            _ = CheckAsync(string.Join(", ", Addresses) + ", behind a proxy");
        }
    }

    private ICollection<string> Addresses =>
        services.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses ?? [];

    private void CheckAddresses()
    {
        if (Addresses.Where(IsBeyondLoopback).ToList() is { Count: > 0 } open)
        {
            _ = CheckAsync(string.Join(", ", open));
        }
    }

    private async Task CheckAsync(string addresses)
    {
        if (
            Interlocked.Exchange(ref _isChecked, 1) == 1
            || services.GetService<ILoggerFactory>() is not { } loggers
        )
        {
            return;
        }

        var logger = loggers.CreateLogger("Swim.AspNetCore");

        try
        {
            if (
                FindPage() is { } page
                && await AdviceAsync(page.Metadata).ConfigureAwait(false) is { } advice
            )
            {
                var rights = CanAnyCallerControl
                    ? "see the members, their tags, the errors of jobs and the values of the shared state, run jobs, make this member leave, remove members and change the keys"
                    : "see the members, their tags, the errors of jobs and the keys of the shared state";
                var path = "/" + page.RoutePattern.RawText?.Trim('/');
                Report(logger, path, addresses, rights, options.AdviceWhenOpen ?? advice);
            }
        }
#pragma warning disable CA1031 // Other endpoints and the provider of policies are the application's code, and fail its requests too.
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

    /// <summary>All endpoints of a dashboard have the same conventions, and the first but for the signpost is its page.</summary>
    private RouteEndpoint? FindPage() =>
        services
            .GetService<EndpointDataSource>()
            ?.Endpoints.OfType<RouteEndpoint>()
            .Where(endpoint => endpoint.Metadata.Contains(this))
            .FirstOrDefault(endpoint =>
                endpoint.RoutePattern.RawText?.EndsWith(Signpost.Path, StringComparison.Ordinal) != true
            );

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
