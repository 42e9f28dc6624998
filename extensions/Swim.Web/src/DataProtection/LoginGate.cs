using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>
/// Holds a request until this instance has the keys of its credentials. Data Protection is synchronous, so the request would otherwise block a thread,
/// or be anonymous. A member that waits for admission cannot get the keys, so it leaves such a request to another instance. Health probes have no
/// credentials.
/// </summary>
internal sealed class LoginGate(
    IMemberContext member,
    KeyRingReplica replica,
    KeyRingWaits waits,
    DirectoryGuard guard
) : IStartupFilter
{
    // The longest that a request waits for the start, because the host's start may itself wait for such a request.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
        app =>
        {
            app.Use(rest => context => MayPass(context.Request) ? rest(context) : HoldAsync(context, rest));
            next(app);
        };

    private static bool HasCredentials(HttpRequest request) =>
        request.Headers.Cookie.Count > 0 || request.Headers.Authorization.Count > 0;

    private static ConfiguredTaskAwaitable TryWaitAsync(Task awaited, HttpContext context) =>
        awaited
            .WaitAsync(MaxWait, context.RequestAborted)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private bool MayPass(HttpRequest request) =>
        guard.Cleared.IsCompletedSuccessfully
        && (!HasCredentials(request) || (waits.FirstExchange.IsOver && UnknownKeysOf(request) is null));

    private async Task HoldAsync(HttpContext context, RequestDelegate rest)
    {
        await TryWaitAsync(guard.Cleared, context);

        if (guard.Cleared.IsCompletedSuccessfully && await MayJudgeAsync(context).ConfigureAwait(false))
        {
            await rest(context).ConfigureAwait(false);
            return;
        }

        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        context.Response.Headers.RetryAfter = "1";
    }

    /// <summary>Waits for the keys of a request, and returns whether this instance can tell if its credentials are valid.</summary>
    private async Task<bool> MayJudgeAsync(HttpContext context)
    {
        if (HasCredentials(context.Request))
        {
            await TryWaitAsync(waits.FirstExchange.WaitAsync(), context);
        }

        if (UnknownKeysOf(context.Request) is not { } unknown)
        {
            return true;
        }

        await waits.LookForAsync(unknown).ConfigureAwait(false);
        return member.View.Admission != Admission.Waiting || unknown.TrueForAll(replica.Knows);
    }

    // The result is null if all keys are known, so that the usual request allocates nothing.
    private List<Guid>? UnknownKeysOf(HttpRequest request)
    {
        List<Guid>? unknown = null;
        AddUnknown(request.Headers.Cookie.ToString(), ref unknown);
        AddUnknown(request.Headers.Authorization.ToString(), ref unknown);
        return unknown;
    }

    private void AddUnknown(ReadOnlySpan<char> header, ref List<Guid>? unknown)
    {
        while (ProtectedPayload.FindNextKey(ref header) is { } id)
        {
            if (!replica.Knows(id))
            {
                (unknown ??= []).Add(id);
            }
        }
    }
}
