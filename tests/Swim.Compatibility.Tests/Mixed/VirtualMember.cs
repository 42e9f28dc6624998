namespace Swim.Compatibility.Tests.Mixed;

/// <summary>
/// One process of a member on the <see cref="VirtualNetwork"/>, from its start until it leaves or crashes: the class of the same name
/// in the released program, with the libraries of one release.
/// </summary>
internal sealed class VirtualMember
{
    private readonly object _inner;

    public VirtualMember(
        LoadedProgram program,
        IPEndPoint endPoint,
        ulong generation,
        ulong randomSeed,
        VirtualNetwork network
    )
    {
        Program = program;
        EndPoint = endPoint;
        Func<IPEndPoint, byte[], bool, bool> send = (to, data, isStream) =>
            network.Send(this, to, data, isStream);
        Action<TimeSpan, Action> schedule = (after, action) => network.After(after, () =>
            {
                if (!IsGone)
                {
                    action();
                }
            });
        Action<string> down = identity => network.NoteDown(this, identity);
        var type = program.Assembly.GetType("Swim.Released.Mixed.VirtualMember", throwOnError: true)!;
        object[] arguments =
        [
            endPoint,
            generation,
            randomSeed,
            send,
            schedule,
            (Action<string>)Told.Add,
            down,
        ];
        _inner = Activator.CreateInstance(type, arguments)!;
        Identity = Method<Func<string>>(nameof(Identity));
        Receive = Method<Func<byte[], string>>(nameof(Receive));
        ReceiveOverStream = Method<Func<byte[], string>>(nameof(ReceiveOverStream));
        Announce = Method<Action<IPEndPoint>>(nameof(Announce));
        Leave = Method<Action>(nameof(Leave));
        Publish = Method<Action<string>>(nameof(Publish));
        SetState = Method<Action<string, string>>(nameof(SetState));
        SetMetadata = Method<Action<string>>(nameof(SetMetadata));
        Others = Method<Func<Dictionary<string, string>>>(nameof(Others));
        Shared = Method<Func<Dictionary<string, string>>>(nameof(Shared));
    }

    public LoadedProgram Program { get; }

    public IPEndPoint EndPoint { get; }

    /// <summary>Whether it left or crashed.</summary>
    public bool IsGone { get; set; }

    /// <summary>The names of the events that it was told of.</summary>
    public List<string> Told { get; } = [];

    public Func<string> Identity { get; }

    public Func<byte[], string> Receive { get; }

    public Func<byte[], string> ReceiveOverStream { get; }

    public Action<IPEndPoint> Announce { get; }

    public Action Leave { get; }

    public Action<string> Publish { get; }

    public Action<string, string> SetState { get; }

    public Action<string> SetMetadata { get; }

    public Func<Dictionary<string, string>> Others { get; }

    public Func<Dictionary<string, string>> Shared { get; }

    public override string ToString() => $"{Identity()} ({Program.Name})";

    private T Method<T>(string name)
        where T : Delegate => _inner.GetType().GetMethod(name)!.CreateDelegate<T>(_inner);
}
