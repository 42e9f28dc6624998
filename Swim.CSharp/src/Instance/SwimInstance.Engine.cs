using System.Runtime.CompilerServices;
using Swim.Core;

namespace Swim;

/// <content>
/// Turns an operation into a step of the core, and the effects of the step into calls of the runtime.
/// </content>
public sealed partial class SwimInstance<TIdentity>
{
    // The default of a struct is no identity: no codec has to be able to write it.
    private static bool IsDefault(TIdentity? identity) =>
        identity is null || EqualityComparer<TIdentity>.Default.Equals(identity, default);

    private static void ThrowIfDefault(
        TIdentity identity,
        [CallerArgumentExpression(nameof(identity))] string? name = null
    )
    {
        ArgumentNullException.ThrowIfNull(identity, name);

        if (IsDefault(identity))
        {
            throw new ArgumentException("The identity must not be the default value.", name);
        }
    }

    private static void RequireContract(TIdentity identity, ICodec<TIdentity> codec)
    {
        if (IdentityContract.FaultOf(identity, codec) is { } fault)
        {
            throw new ArgumentException(fault, nameof(identity));
        }
    }

    private static MemberRecord<TIdentity> CheckedRecord(MemberRecord<TIdentity> member)
    {
        if (IsDefault(member.Identity) || member.Status > MemberStatus.Down)
        {
            throw new ArgumentException(
                $"The record '{member}' must have an identity, and a status that is Alive, Suspect or Down.",
                nameof(member)
            );
        }

        if (
            member.Accuser is { } accuser
            && (member.Status != MemberStatus.Suspect || IsDefault(accuser.Identity))
        )
        {
            throw new ArgumentException(
                $"The record '{member}' must be Suspect to name an accuser, which must have an identity.",
                nameof(member)
            );
        }

        return member;
    }

    private void Ask(in Event<TIdentity> request, ISwimRuntime<TIdentity> runtime)
    {
        ArgumentNullException.ThrowIfNull(runtime);
        using var _ = Enter();
        var error = Handle(request, runtime);

        if (error != SwimError.None)
        {
            throw new SwimException(error, Explain(error, request));
        }
    }

    /// <summary>Takes the steps of an event.</summary>
    private SwimError Handle(in Event<TIdentity> happened, ISwimRuntime<TIdentity> runtime)
    {
        _effects.Begin(runtime);
        var error = _driver.Handle(happened);

        // The core falls back to datagrams when a stream fails, so this loop ends.
        while (_effects.TryTakeUnreachable(out var peer))
        {
            ReportFailedStream(peer);
        }

        _effects.End();
        return error;
    }

    // A method of its own, because its event would enlarge the stack frame that is zeroed for every packet.
    private void ReportFailedStream(TIdentity peer) => _driver.Handle(Event<TIdentity>.NewStreamFailed(peer));

    private static string Explain(SwimError error, in Event<TIdentity> request) =>
        error switch
        {
            SwimError.NotConnected =>
                "This member has left the cluster. Change or reuse its identity before it takes part again.",
            SwimError.SameIdentity => "The identity must differ from the current one.",
            SwimError.NotUndead => "The identity is in use. Only a Defunct member can reuse its identity.",
            SwimError.NoRoom when request.IsShare || request.IsAnswerEvent || request.IsChangeState =>
                $"This member knows as many states or events as it has room for: {SharedItem.MaxItems / 2} of each, with "
                    + $"{SharedItem.MaxTotalLength / 2} bytes. Remove keys that are done with (RemoveStateAsync), or set them with a "
                    + "lifetime: their room comes back within minutes, if all members run a version that can remove keys. "
                    + "Events make room after two minutes: publish fewer.",
            SwimError.NoRoom => "The member table is full (MaxMembers). The records that fit were applied.",
            SwimError.Encode =>
                "The codec did not keep to its sizes, or a header alone exceeds MaxPacketSize.",
            _ => $"The operation was refused: {error}.",
        };

    /// <summary>Has an observer see every step from now on; to be called before the first.</summary>
    internal void Observe(IStepObserver<TIdentity> observer) => _driver.Observe(observer);

    /// <summary>R17.10: gives the member room for fewer states and events, so that a test can fill it; to be called before the first step.</summary>
    internal void LimitRoom(int items) => _driver.State.Room = new(items, ItemRoom.standard.Length);

    /// <summary>Has a watcher see what is sent, received and probed from now on.</summary>
    internal void Watch(IInstanceWatcher<TIdentity> watcher)
    {
        _effects.Watcher = watcher;
        _driver.Listen(_listener);
        _listener.Watcher = watcher;
    }

    /// <summary>Has a reader told from now on what steps show of the troubles of members.</summary>
    internal void Explain(IEvidenceReader<TIdentity> reader)
    {
        _driver.Listen(_listener);
        _listener.Reader = reader;
    }

    private Exit Enter()
    {
        if (_busy)
        {
            throw new InvalidOperationException(
                "An operation is in progress: the runtime and the broadcast handler must not call the instance, "
                    + "and only one thread may drive it at a time."
            );
        }

        _busy = true;
        return new Exit(this);
    }

    private readonly ref struct Exit(SwimInstance<TIdentity> instance)
    {
        public void Dispose() => instance._busy = false;
    }
}
