namespace Swim.Host;

/// <summary>Adapts a hosted member to a <see cref="MemberContext"/>, whether a node or the virtual cluster runs the member.</summary>
/// <param name="post">Queues an action for the member's loop.</param>
/// <param name="queue">Completes the tasks of requests. Extensions await those tasks, and the code of extensions must not run in the loop.</param>
internal sealed class OwnMember(AssembledMember parts, Action<Action> post, ISerialQueue queue)
{
    public AssembledMember Parts => parts;

    public Action<Action> Post => post;

    public SwimNodeOptions Options => Member.Options;

    public SwimSnapshot<NodeIdentity> Snapshot => Member.Snapshot;

    private HostedMember Member => parts.Member;

    /// <summary>Returns the member's current view of itself and of the cluster. Any thread may call it.</summary>
    public MemberView ReadView()
    {
        var (life, snapshot) = Member.Life.Read();

        return new MemberView(MemberView.PhaseOf(life), snapshot)
        {
            Permit = parts.Admitter.PermitOf(life),
            MayBeUnheard = parts.Contact.MayBeUnheard,
            AreOthersGone = parts.Contact.AreOthersGone,
            HasAnsweredProbe = parts.Contact.HasAnsweredProbe,
            IsCallingRoll = snapshot.IsCallingRoll,
            Silences = Member.Judge.Table.Silences,
            Lost = Member.Judge.Table.Lost,
            RecentLeaves = parts.Handovers.RecentLeaves.Identities,
            AwaitsSync = parts.Handovers.Joining.AwaitsSync,
            Seeds = Member.Seeds.Known,
            SeemsOnlyInstance =
                snapshot.Members.Count == 0
                && Member.Seeds is { WasOnlySeed: true } or { WereAllClosed: true } or { HasSources: false },
            HasChannels = Options.HasMessages,
            IsStandalone = Options.IsStandalone,
            HasSyncs = Options.Config.Syncs,
            OfferRefusal = Member.Metadata.OfferRefusal,
        };
    }

    /// <summary>Notifies the extensions of all changes from now on.</summary>
    public void Feed(AttachedExtensions extensions) => parts.ExtensionFeed.Begin(extensions, ReadView);

    public void Await(AwaitedVerdict verdict, NodeIdentity process) =>
        post(() => Member.Judge.Await(verdict, process));

    public void NoteUnrenewed(NodeIdentity[] addresses) => post(() => Member.Judge.Unrenewed = addresses);

    public void SetHint(SwimHintKind kind, string subject, string? text, bool mayBeNormal = false) =>
        parts.Diagnosis.Hints.Set(kind, subject, text, Options.TimeProvider.GetUtcNow(), mayBeNormal);

    public Task SetStateAsync(string key, ReadOnlyMemory<byte> value) =>
        WriteAsync(() => Member.Writes.UpdateState(key, value));

    /// <inheritdoc cref="IMemberContext.WhenServing"/>
    public void WhenServing(Action<Exception?> decided, CancellationToken cancellationToken)
    {
        var call = parts.Calls.Hold(decided, cancellationToken);
        post(() => parts.Calls.BeginWait(call));
    }

    public void SendSegment(NodeIdentity to, ChannelSegment segment) =>
        post(() => Member.SendSegment(to, segment));

    public void EditMetadata(Action<OwnMetadata> edit) => post(() => edit(Member.Metadata));

    private Task WriteAsync(Action write)
    {
        var written = new TaskCompletionSource();
        post(() => Member.Life.WhenWritable(() => Run(write, written)));
        return written.Task;
    }

    private void Run(Action request, TaskCompletionSource ended)
    {
        try
        {
            ObjectDisposedException.ThrowIf(Member.IsStopped, typeof(SwimNode));
            request();
            queue.Post(ended.SetResult);
        }
        catch (Exception exception)
        {
            queue.Post(() => ended.SetException(exception));
        }
    }
}
