using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>
/// Holds a request until this instance has the keys of its credentials. Data Protection is synchronous, so the request would otherwise block a thread,
/// or be anonymous. A member that waits for admission cannot get the keys, so it leaves such a request to another instance. Health probes have no
/// credentials. Such a member cannot share its own keys either, so it also refuses to send a protected cookie.
/// </summary>
internal sealed class LoginGate(IMemberContext member, KeyRingStore store, KeyRingWaits waits)
    : IStartupFilter
{
    // The longest that a request waits for the start, because the host's start may itself wait for such a request.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    // Admission is never withdrawn, so the member is asked only until it is admitted.
    private volatile bool _isAdmitted;

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
        app =>
        {
            app.Use(rest => context => HandleAsync(context, rest));
            next(app);
        };

    private static bool HasCredentials(HttpRequest request) =>
        request.Headers.Cookie.Count > 0 || request.Headers.Authorization.Count > 0;

    private static ConfiguredTaskAwaitable TryWaitAsync(Task awaited, HttpContext context) =>
        awaited
            .WaitAsync(MaxWait, context.RequestAborted)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static void Refuse(HttpResponse response)
    {
        response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        response.Headers.RetryAfter = "1";
    }

    /// <summary>A member that has joined while the request ran shares its keys, so its cookie is valid.</summary>
    private Task RefuseProtectedCookie(HttpResponse response)
    {
        ReadOnlySpan<char> cookies = response.Headers.SetCookie.ToString();

        if (!member.View.Permit.MayServe && ProtectedPayload.FindNextKey(ref cookies) is not null)
        {
            response.Headers.Remove(HeaderNames.SetCookie);
            Refuse(response);
        }

        return Task.CompletedTask;
    }

    private Task HandleAsync(HttpContext context, RequestDelegate rest)
    {
        if (!_isAdmitted && member.View.Permit is var permit)
        {
            _isAdmitted = permit.MayServe;

            // Without an obstacle, the wait is that of a normal start, and the other instances get the key in a moment.
            if (!_isAdmitted && permit.Obstacle is not null)
            {
                context.Response.OnStarting(() => RefuseProtectedCookie(context.Response));
            }
        }

        return MayPass(context.Request) ? rest(context) : HoldAsync(context, rest);
    }

    private bool MayPass(HttpRequest request) =>
        store.Cleared.IsCompletedSuccessfully
        && (!HasCredentials(request) || (waits.FirstExchange.IsOver && UnknownKeysOf(request) is null));

    private async Task HoldAsync(HttpContext context, RequestDelegate rest)
    {
        await TryWaitAsync(store.Cleared, context);

        if (store.Cleared.IsCompletedSuccessfully && await MayJudgeAsync(context).ConfigureAwait(false))
        {
            await rest(context).ConfigureAwait(false);
            return;
        }

        Refuse(context.Response);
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
        return member.View.Permit.MayServe || unknown.TrueForAll(store.Replica.Knows);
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
            if (!store.Replica.Knows(id))
            {
                (unknown ??= []).Add(id);
            }
        }
    }
}
