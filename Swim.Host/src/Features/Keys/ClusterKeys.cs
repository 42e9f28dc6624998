namespace Swim.Host;

/// <summary>Asks the provider for its keys.</summary>
internal sealed record ReadKeys(ISwimKeyProvider Provider)
    : Errand<IReadOnlyList<SwimKey>>(OutlastsStop: true);

/// <summary>Gives the provider the keys to start with next time.</summary>
internal sealed record SaveKeys(ISwimKeyProvider Provider, IReadOnlyList<SwimKey> Keys)
    : Errand<object>(OutlastsStop: true);

/// <summary>
/// Rotates the keys of a member (R18.3): tells its <see cref="KeyRotation"/> what happens, encrypts with the keys that follow, and
/// saves them before it tells the others, so that a crash at any time leaves keys that they accept.
/// </summary>
internal sealed class ClusterKeys(HostedMember member) : Feature
{
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(30);

    private readonly ISwimKeyProvider? _provider = member.Options.KeyProvider;
    private readonly FormerKeys _former = new(member.Options.KeyProvider as IKeyHistory);

    // The last state that was saved, or could not be.
    private volatile KeyState _kept = member.Guard.Credentials.Keys;

    // What the provider said last, or was given.
    private IReadOnlyList<SwimKey> _provided = member.Guard.Credentials.Keys.Accepted;
    private long? _readAt;
    private long _readBy;
    private long? _readAgainAt;
    private long? _saveAgainAt;
    private long? _providerOverdueAt;
    private Action? _whenSaved;

    // The latest ring that could not be read, and when that is to be reported.
    private (KeyRingId Ring, long ReportAt)? _unread;

    public KeyRotation Rotation { get; } =
        new(
            member.Guard.Credentials.Keys,
            member.Options.Config.ProbePeriod,
            member.Options.KeyRetention,
            member.Clock
        );

    public IReadOnlyList<SwimKeyUse> Uses => Rotation.Uses(_kept.Claim, member.Snapshot);

    public IReadOnlyList<NodeIdentity> Awaited => [.. Rotation.Awaited(member.Snapshot)];

    public IReadOnlyList<NodeIdentity> UnableToSave =>
        [
            .. member
                .Snapshot.Members.Select(other => other.Identity)
                .Append(member.Instance.Identity)
                .Where(one => member.Snapshot.SummaryOf(one).Traits is { LosesKeys: true }),
        ];

    private bool IsProviderBusy => _providerOverdueAt is not null;

    /// <summary>Tells all members, this one included, which keys they are to have.</summary>
    public void Propose(IReadOnlyList<SwimKey> keys, Action? saved = null)
    {
        member.Instance.SetState(KeyRing.StateKey, Rotation.Propose(keys), member.Runtime);
        _whenSaved += saved;
        Save();

        try
        {
            member.Instance.SetState(FormerKeys.StateKey, _former.Encode(), member.Runtime);
        }
        catch (SwimException exception) when (exception.Error == SwimError.NoRoom)
        {
            // The members of today remember them all the same.
        }
    }

    /// <summary>
    /// The provider may have other keys. Members on one machine may share a file, and write there what they accept during a
    /// rotation. That is no news, so it is read when the rotation must be over.
    /// </summary>
    public void ProviderChanged()
    {
        _readBy = _readAt is null ? member.Clock.After(3 * Rotation.NewsTime) : _readBy;
        (_readAt, DueAt) = (Math.Min(member.Clock.After(Rotation.NewsTime), _readBy), 0);
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot) =>
        Rotation.Occurred(occurred, snapshot);

    public override void Delivered(SharedItem<NodeIdentity> item)
    {
        if (item is { Kind: SharedItemKind.State, Key: FormerKeys.StateKey })
        {
            _former.Read(item.Content);
        }

        if (
            item is not { Kind: SharedItemKind.State, Key: KeyRing.StateKey }
            || !Rotation.IsLater(KeyRingId.Of(item))
        )
        {
            return;
        }

        var isJoining = !member.Life.Now.HasJoined && item.Owner != member.Identity;

        if (KeyRing.Read(item, Rotation.State.Accepted) is { } ring && Rotation.TryTakeUp(ring, isJoining))
        {
            Follow();
        }
        else
        {
            _unread = (KeyRingId.Of(item), _unread?.ReportAt ?? member.Clock.After(Rotation.NewsTime));
            DueAt = 0;
        }
    }

    public override void Noticed(Finding finding)
    {
        // A member that had left could not say how far it is.
        if (
            finding is Finding.Returned
            || (finding is Finding.LaterKeys later && Rotation.TryTakeOver(later.Keys))
        )
        {
            Follow();
        }
    }

    public override void Tick()
    {
        if (member.Clock.Now >= (_readAt ?? _readAgainAt) && Rotation.State.IsDone && !IsProviderBusy)
        {
            Read();
        }

        Save();
        ReportUnreadRing();

        if (!IsProviderBusy && Rotation.TryAdvance(member.Snapshot))
        {
            Follow();
        }

        // The call is not given up: one that ends late could overwrite later keys.
        if (member.Clock.Now >= _providerOverdueAt)
        {
            var text =
                $"The keys are being read or saved, and {_provider!.GetType().Name} has not answered for {RetryPeriod.TotalSeconds} s. No key can be changed until it does. Check the disk or the vault, or restart this member.";
            member.Notice(new Finding.Problem(SwimHintKind.KeysHang, "", text));
        }

        if (
            !Rotation.State.IsDone
            || (_readAt ?? _readAgainAt ?? _saveAgainAt ?? _providerOverdueAt ?? _unread?.ReportAt)
                is not null
        )
        {
            DueAt = member.Clock.After(member.Options.Config.ProbePeriod);
        }

        try
        {
            member.Metadata.SetKeys(_kept.Claim);
        }
        catch (SwimException exception)
        {
            Log.KeysStuck(member.Repeats, exception);
        }
    }

    /// <summary>
    /// A ring is encrypted with the keys from before its rotation, so a member that restarted with the new keys cannot read it. The
    /// member that lets it in sends the keys too, but that datagram may come later or be lost. So the error waits for news of the
    /// others, and comes only if this member really lacks a key.
    /// </summary>
    private void ReportUnreadRing()
    {
        if (_unread is not { } unread || member.Clock.Now < unread.ReportAt)
        {
            return;
        }

        _unread = null;

        if (Rotation.LacksKeysOf(unread.Ring, member.Snapshot))
        {
            Log.KeysUnreadable(member.Repeats);
        }
    }

    /// <summary>Uses the keys that the rotation came to, saves them, and tells the others soon.</summary>
    private void Follow()
    {
        var accepted = Rotation.State.Accepted;
        _former.Add(member.Guard.Credentials.Keys.Accepted);

        if (!accepted.SequenceEqual(member.Guard.Credentials.Keys.Accepted))
        {
            Log.KeysChanged(member.Logger, string.Join(", ", accepted), accepted[0].Id);
        }

        member.Guard.Credentials = member.Guard.Credentials.With(Rotation.State);
        member.Notice(new Finding.OwnKeysChanged());
        DueAt = 0;
        Save();
    }

    private void Save()
    {
        var state = Rotation.State;

        // Another try must not overwrite what an operator wrote meanwhile.
        var isDue =
            !state.Accepted.SequenceEqual(_kept.Accepted)
            || (member.Clock.Now >= _saveAgainAt && _readAt is null);

        if (IsProviderBusy)
        {
            return;
        }

        if (_provider is null || !isDue)
        {
            _kept = state;
            _whenSaved?.Invoke();
            _whenSaved = null;
            return;
        }

        _providerOverdueAt = member.Clock.After(RetryPeriod);
        member.Begin(new SaveKeys(_provider, state.Accepted), Ended);

        void Ended(object? _, Exception? fault)
        {
            var isRepeated = _saveAgainAt is not null && state.Accepted.SequenceEqual(_kept.Accepted);
            (_kept, _provided) = (state, fault is null ? state.Accepted : _provided);
            member.Metadata.Traits = member.Metadata.Traits with { LosesKeys = fault is not null };

            // A mounted secret that brought the keys has them, although it cannot be written.
            fault = _provided.SequenceEqual(state.Ring.Keys) ? null : fault;
            NoteSaving(fault);
            ProviderEnded(isRepeated ? null : fault);
        }
    }

    /// <summary>If the provider has other keys than before, the cluster is to have them.</summary>
    private void Read()
    {
        var (state, isRepeated) = (Rotation.State, _readAt is null);
        (_readAt, _providerOverdueAt) = (null, member.Clock.After(RetryPeriod));
        member.Begin(new ReadKeys(_provider!), Ended);

        void Ended(IReadOnlyList<SwimKey>? keys, Exception? fault)
        {
            // Nothing tells when a vault is back, or a file has the right owner.
            _readAgainAt = fault is null ? null : member.Clock.After(RetryPeriod);
            var text =
                $"The keys cannot be read, so this member keeps those that it has, and a restart may fail. {fault?.Message}";
            member.Notice(new Finding.Problem(SwimHintKind.BadKeys, "", fault is null ? null : text));
            fault = isRepeated ? null : fault;

            try
            {
                if (state != Rotation.State || member.IsDefunct || member.IsStopped)
                {
                    ProviderChanged();
                }
                else if (keys is not null)
                {
                    Take(keys, state);
                }
            }
            catch (Exception refusal)
            {
                fault = refusal;
            }

            ProviderEnded(fault);
        }
    }

    private void Take(IReadOnlyList<SwimKey> keys, KeyState state)
    {
        var retired = _former.RetiredAmong(keys, state.Ring);
        var isKnown =
            (!_former.TakeNewMarks() && keys.SequenceEqual(_provided)) || keys.SequenceEqual(state.Ring.Keys);
        _provided = keys;

        if (isKnown)
        {
            return;
        }

        if (retired.Length > 0)
        {
            var text =
                $"The key {retired[0]} was retired, and is ignored. Correct what put it back, such as a configuration management. To return to it on purpose, write '# reinstate' behind it in the file, or call InstallAsync.";
            member.Notice(new Finding.Warning(SwimHintKind.RetiredKey, text));

            // With these keys the next process would be locked out.
            _saveAgainAt = 0;
        }

        if (retired.Length == 0 || keys.Except(retired).Except(state.Ring.Keys).Any())
        {
            Propose([.. keys.Except(retired)]);
        }
    }

    private void NoteSaving(Exception? fault)
    {
        _saveAgainAt = fault is null ? null : member.Clock.After(RetryPeriod);
        var text =
            $"The keys cannot be saved, so a restart may lock this member out. Make their file writable, or write a new key into the files of all members. {fault?.Message}";
        member.Notice(new Finding.Problem(SwimHintKind.NotSaved, "keys", fault is null ? null : text));
    }

    private void ProviderEnded(Exception? fault)
    {
        if (fault is not null)
        {
            // The stack of a full disk tells an operator nothing.
            var unexpected = fault is IOException or UnauthorizedAccessException or FormatException
                ? null
                : fault;
            Log.KeyProviderFailed(member.Logger, unexpected, _provider!.GetType().Name, fault.Message);
        }

        (_providerOverdueAt, DueAt) = (null, 0);
        member.Notice(new Finding.Problem(SwimHintKind.KeysHang, "", null));
        Save();
    }
}
