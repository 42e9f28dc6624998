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
    private static readonly TimeSpan SaveRetryPeriod = TimeSpan.FromSeconds(30);

    private readonly ISwimKeyProvider? _provider = member.Options.KeyProvider;

    // The last state that was saved, or could not be.
    private volatile KeyState _kept = member.Guard.Credentials.Keys;

    // What the provider said last, or was given.
    private IReadOnlyList<SwimKey> _provided = member.Guard.Credentials.Keys.Accepted;
    private long? _readAt;
    private long? _saveAgainAt;
    private bool _isProviderBusy;
    private Action? _whenSaved;

    public KeyRotation Rotation { get; } =
        new(
            member.Guard.Credentials.Keys,
            member.Options.Config.ProbePeriod,
            member.Options.KeyRetention,
            member.Clock
        );

    public IReadOnlyList<SwimKeyUse> Uses => Rotation.Uses(_kept.Claim, member.Snapshot);

    public IReadOnlyList<NodeIdentity> Awaited => Rotation.Awaited(member.Snapshot);

    /// <summary>Tells all members, this one included, which keys they are to have.</summary>
    public void Propose(IReadOnlyList<SwimKey> keys, Action? saved = null)
    {
        member.Instance.SetState(KeyRing.StateKey, Rotation.Propose(keys), member.Runtime);
        _whenSaved += saved;
        Save();
    }

    /// <summary>
    /// The provider may have other keys. Members on one machine may share a file, and write there what they accept during a
    /// rotation. That is no news, so it is read when the rotation must be over.
    /// </summary>
    public void ProviderChanged() => (_readAt, DueAt) = (member.Clock.After(Rotation.NewsTime), 0);

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot) =>
        Rotation.Occurred(occurred);

    public override void Delivered(SharedItem<NodeIdentity> item)
    {
        if (
            item is not { Kind: SharedItemKind.State, Key: KeyRing.StateKey }
            || !Rotation.IsLater(KeyRingId.Of(item))
        )
        {
            return;
        }

        if (KeyRing.Read(item, Rotation.State.Accepted) is { } ring && Rotation.TryTakeUp(ring))
        {
            Follow();
        }
        else
        {
            Log.KeysUnreadable(member.Logger);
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
        if (member.Clock.Now >= _readAt && Rotation.State.IsDone && !_isProviderBusy)
        {
            Read();
        }

        Save();

        if (!_isProviderBusy && Rotation.TryAdvance(member.Snapshot))
        {
            Follow();
        }

        if (!Rotation.State.IsDone || _readAt is not null || _saveAgainAt is not null)
        {
            DueAt = member.Clock.After(member.Options.Config.ProbePeriod);
        }

        try
        {
            member.Metadata.SetKeys(_kept.Claim);
        }
        catch (SwimException exception)
        {
            Log.KeysStuck(member.Logger, exception);
        }
    }

    /// <summary>Uses the keys that the rotation came to, saves them, and tells the others soon.</summary>
    private void Follow()
    {
        var accepted = Rotation.State.Accepted;

        if (!accepted.SequenceEqual(member.Guard.Credentials.Keys.Accepted))
        {
            Log.KeysChanged(member.Logger, string.Join(", ", accepted), accepted[0].Id);
        }

        member.Guard.Credentials = member.Guard.Credentials.With(Rotation.State);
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

        if (_isProviderBusy)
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

        _isProviderBusy = true;
        member.Begin(new SaveKeys(_provider, state.Accepted), Ended);

        void Ended(object? _, Exception? fault)
        {
            var isRepeated = _saveAgainAt is not null && state.Accepted.SequenceEqual(_kept.Accepted);
            (_kept, _provided) = (state, fault is null ? state.Accepted : _provided);
            _saveAgainAt = fault is null ? null : member.Clock.After(SaveRetryPeriod);
            ProviderEnded(isRepeated ? null : fault);
        }
    }

    /// <summary>If the provider has other keys than before, the cluster is to have them.</summary>
    private void Read()
    {
        var state = Rotation.State;
        (_readAt, _isProviderBusy) = (null, true);
        member.Begin(new ReadKeys(_provider!), Ended);

        void Ended(IReadOnlyList<SwimKey>? keys, Exception? fault)
        {
            try
            {
                if (state != Rotation.State || member.IsDefunct || member.IsStopped)
                {
                    ProviderChanged();
                }
                else if (keys is not null)
                {
                    var isKnown =
                        keys.SequenceEqual(_provided)
                        || keys.SequenceEqual(state.Accepted)
                        || keys.SequenceEqual(state.Ring.Keys);
                    _provided = keys;

                    if (!isKnown)
                    {
                        Propose(keys);
                    }
                }
            }
            catch (Exception refusal)
            {
                fault = refusal;
            }

            ProviderEnded(fault);
        }
    }

    private void ProviderEnded(Exception? fault)
    {
        if (fault is not null)
        {
            Log.KeyProviderFailed(member.Logger, fault, _provider!.GetType().Name);
        }

        (_isProviderBusy, DueAt) = (false, 0);
        Save();
    }
}
