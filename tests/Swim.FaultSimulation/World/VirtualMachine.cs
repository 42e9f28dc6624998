namespace Swim.FaultSimulation;

/// <summary>
/// A simulated machine, with what outlasts a process: the address, the disk and the clock. A test also controls and queries the machine's member
/// through this class.
/// </summary>
internal sealed class VirtualMachine(VirtualCluster cluster, int number) : ISwimKeyProvider
{
    public const double UsualDiskSeconds = 0.01;

    public event EventHandler? KeysChanged
    {
        add { }
        remove { }
    }

    public int Number => number;
    public IPEndPoint EndPoint
    {
        get;
        set => field = Readdressed(value);
    } = IPEndPoint.Parse($"10.0.{number / 256}.{number % 256}:7946");
    public SeedAddress Seed => SeedAddress.Parse($"{EndPoint}");
    public required SwimNodeOptions Options
    {
        get;
        set => field = Readdressed(value);
    }

    /// <summary>Whether the machine also gets the datagrams for the address that its member advertises.</summary>
    public bool OwnsAdvertised
    {
        get;
        set => field = Readdressed(value);
    }

    public IEnumerable<IPEndPoint> EndPoints =>
        OwnsAdvertised && Options.AdvertiseEndPoint is { } advertised && !advertised.Equals(EndPoint)
            ? [EndPoint, SecondEndPoint, advertised]
            : [EndPoint, SecondEndPoint];

    /// <summary>The member's port at a second network card.</summary>
    public IPEndPoint SecondEndPoint =>
        new(new IPAddress([172, 29, .. EndPoint.Address.GetAddressBytes()[^2..]]), EndPoint.Port);

    /// <summary>The addresses from which the member chooses its own; null if the member is bound to <see cref="EndPoint"/>.</summary>
    public OwnAddress[]? Addresses { get; set; }

    /// <summary>The name that its hosts file gives to its own address; null for none.</summary>
    public string? HostName { get; set; }

    public bool HasRoute { get; set; } = true;

    /// <summary>Whether the machine is off the network without noticing that. Another machine may have its address meanwhile.</summary>
    public bool IsUnplugged { get; set; }

    /// <summary>Whether the machine answers nothing that comes to a closed port, as Windows' firewall does by default.</summary>
    public bool HidesClosedPorts { get; set; }

    public IcmpErrors Icmp { get; } = new(cluster);

    /// <summary>Whether a firewall answers each TCP packet from and to this machine with a reset.</summary>
    public bool RejectsTcp { get; set; }

    /// <summary>
    /// Whether a firewall answers each TCP packet from and to this machine with an ICMP error, as a plain <c>REJECT</c> does. A dial fails at once, and an
    /// open connection hangs.
    /// </summary>
    public bool RejectsTcpByIcmp { get; set; }

    /// <summary>Whether a firewall answers each datagram from and to this machine as if the port were closed.</summary>
    public bool RejectsUdp { get; set; }

    /// <summary>Whether its firewall passes the datagrams of members, and rejects the check of its port, which comes from another socket.</summary>
    public bool RejectsNewFlows { get; set; }

    /// <summary>Whether the rejecting firewall is on the machine itself, so that the machine's own datagrams fail at once.</summary>
    public bool HasOwnFirewall { get; set; }

    /// <summary>Whether a firewall silently drops each datagram from and to this machine.</summary>
    public bool DropsUdp { get; set; }

    /// <summary>Whether its UDP port looks closed while its own datagrams get out, as with <c>docker run -p 7946:7946</c>.</summary>
    public bool ForwardsOnlyTcp { get; set; }

    /// <summary>Replaces <see cref="VirtualCluster.MaxPacketBytes"/> for what this machine sends.</summary>
    public int? MaxSentBytes { get; set; }

    /// <summary>The bandwidth of its link in each direction; null for no limit.</summary>
    public double? BitsPerSecond { get; set; }

    /// <summary>Whether a proxy accepts its connections, also while no member runs.</summary>
    public bool HasSidecar { get; set; }

    /// <summary>Whether the connections of a process that crashes are reset, as on Windows, and not closed in order.</summary>
    public bool ResetsAtCrash { get; set; }
    public TimeSpan ClockError { get; set; }

    public IReadOnlyList<SwimKey>? KeyFile { get; set; }
    public string[]? MembersLines { get; set; }

    /// <summary>The files of its application, by their names.</summary>
    public Dictionary<string, object?> ApplicationFiles { get; } = [];

    public bool IsDiskFull { get; set; }
    public double DiskSeconds { get; set; } = UsualDiskSeconds;

    /// <summary>How long the handlers of queries and the providers of seeds take.</summary>
    public double HandlerSeconds { get; set; }
    public IVirtualApplication? Application { get; set; }

    /// <summary>Attaches the extensions of each new process to its context, before its member starts.</summary>
    public Action<VirtualProcess>? Attach { get; set; }

    /// <summary>The process that runs, or that ran last.</summary>
    public VirtualProcess Process { get; private set; } = null!;
    public bool IsRunning => Process is { IsRunning: true };
    public bool IsOnNetwork => HasRoute && !IsUnplugged;
    public AssembledMember Parts => Process.Parts;
    public VirtualMessenger Messages => Process.Messages;
    public HostedMember Member => Parts.Member;
    public NodeIdentity Identity => Member.Instance.Identity;
    public KeyState Keys => Parts.Keys.Rotation.State;
    public IReadOnlyList<SwimHint> Hints => Parts.Diagnosis.Hints.Read();

    private VirtualLink Outgoing => field ??= new(cluster, this);
    private VirtualLink Incoming => field ??= new(cluster, this);

    /// <summary>Whether an IP packet of this length from this machine passes every tunnel on its way.</summary>
    public bool Fits(int packetBytes) => !(packetBytes > (MaxSentBytes ?? cluster.MaxPacketBytes));

    public bool HasSlowLinkTo(VirtualMachine other) => (BitsPerSecond ?? other.BitsPerSecond) is not null;

    /// <summary>Whether the packets of an open TCP connection get to that machine.</summary>
    public bool Reaches(VirtualMachine other) =>
        IsOnNetwork
        && other.IsOnNetwork
        && cluster.Network.HasStreams
        && !GetsIcmpForTcpTo(other)
        && cluster.Network.Connects(Number, other.Number);

    public bool GetsIcmpForTcpTo(VirtualMachine other) => RejectsTcpByIcmp || other.RejectsTcpByIcmp;

    /// <summary>Occupies the links of both machines with these bytes of a TCP connection, and returns the ticks until the bytes have passed.</summary>
    public long Transmit(VirtualMachine to, int bytes) =>
        Math.Max(Outgoing.Carry(bytes), to.Incoming.Carry(bytes));

    /// <summary>Returns the ticks that a datagram waits for the links of both machines, or null if it is dropped on its way.</summary>
    public long? TransmitDatagram(VirtualMachine to, int packetBytes) =>
        !DropsUdp
        && !to.DropsUdp
        && Fits(packetBytes)
        && Outgoing.CarryDatagram(packetBytes) is { } sent
        && to.Incoming.CarryDatagram(packetBytes) is { } received
            ? Math.Max(sent, received)
            : null;

    /// <summary>Refuses TCP from and to this machine for the given seconds, as a sidecar does that has not started yet.</summary>
    public void RejectTcpFor(double seconds)
    {
        RejectsTcp = true;
        cluster.After(seconds, () => RejectsTcp = false);
    }

    public VirtualMachine Start()
    {
        Process?.Kill();
        Process = new VirtualProcess(cluster, this);
        return this;
    }

    /// <summary>Starts one process with this extension, in place of those of <see cref="Attach"/>.</summary>
    public void StartWith(Action<VirtualProcess> attach)
    {
        var usual = Attach;
        Attach = attach;
        Start();
        Attach = usual;
    }

    /// <summary>Whether its next process does not use the cluster's witness.</summary>
    public bool LacksWitness { get; set; }

    public void AttachExtensions(VirtualProcess process)
    {
        if (!LacksWitness)
        {
            cluster.Database?.Attach(process);
        }

        Attach?.Invoke(process);
    }

    public void Crash() => Process.Kill();

    /// <summary>The machines that get what this one sends to an address.</summary>
    public IEnumerable<VirtualMachine> MachinesAt(IPEndPoint address) =>
        IsOnNetwork ? cluster.MachinesAt(address).Where(other => other.IsOnNetwork) : [];

    /// <summary>The proxy in front of the member ends. It closes all connections in order, and refuses new ones while <see cref="RejectsTcp"/>.</summary>
    public void KillSidecar()
    {
        RejectsTcp = true;
        Messages.Sockets.ToList().ForEach(socket => socket.Reset(tellsOther: true, SocketEnd.Closed));
        Process.Transport.EndWatches();
    }

    public void Leave() => Do(() => Member.Instance.LeaveCluster(Member.Runtime));

    /// <summary>Leaves and ends in order.</summary>
    public void Stop()
    {
        Leave();
        Do(Member.Stop);
    }

    /// <summary>Makes a request to the member as its user: at once, or when a pause of the process is over.</summary>
    public void Do(Action request) => Process.Call(now => Member.Request(now, request));

    public void Publish(string name) => Do(() => Member.Writes.Publish(name, default));

    public void SetState(string key, params byte[] value) => Do(() => Member.Writes.SetState(key, value));

    /// <summary>Replaces the member's metadata with bytes that no member can read, so that the others see a member whose metadata has not arrived.</summary>
    public VirtualMachine HideMetadata()
    {
        // A member publishes its metadata anew when it is admitted.
        Do(() => Member.Life.Admit(Admission.Admitted));
        Do(() => Member.Instance.SetMetadata(new byte[] { 0 }, Member.Runtime));
        return this;
    }

    public void Tag(params (string, string)[] tags) => Do(() => Member.Metadata.SetTags(tags.ToDictionary()));

    public void Remove(VirtualMachine other) => Do(() => Parts.Removed.Remove($"{other.EndPoint}"));

    public void Remove(NodeIdentity process) => Do(() => Parts.Removed.Remove($"{process}"));

    public bool HasRemoved(VirtualMachine other) => Member.Snapshot.IsRemoved(other.Identity);

    public SwimKey Rotate()
    {
        var key = cluster.DrawKey();
        Do(() => Parts.Keys.Propose([key]));
        return key;
    }

    /// <summary>Asks a query, and returns a list that gets the answers as they come, and null at the end.</summary>
    public List<QueryAnswer?> Ask(
        string name,
        double seconds = 5,
        MemberFilter? filter = null,
        ReadOnlyMemory<byte> payload = default
    )
    {
        List<QueryAnswer?> answers = [];
        var query = new QueryFormat(name, TimeSpan.FromSeconds(seconds), filter ?? new(), payload);
        Do(() => Parts.Asking.Ask(query.Encode(), answers.Add));
        return answers;
    }

    public void Receive(byte[] datagram, VirtualMachine from) => Receive(datagram, from.EndPoint);

    public void Receive(byte[] datagram, IPEndPoint source) =>
        Process.Call(now => Member.ReceiveDatagram(now, datagram, NodeIdentity.Unknown(source)));

    public bool Sees(params IEnumerable<VirtualMachine> others) =>
        Member
            .Snapshot.Members.Select(record => record.Identity)
            .ToHashSet()
            .SetEquals(others.Select(other => other.Identity));

    public bool HasOnly(SwimKey key) => Keys is { IsDone: true, Accepted: [var only] } && only.Equals(key);

    public SwimHint? Hint(SwimHintKind kind) => Hints.FirstOrDefault(hint => hint.Kind == kind);

    public SwimCause Why(VirtualMachine other) =>
        SwimExplanation.Of(other.Identity.EndPoint, Parts.Diagnosis.Evidence.Read()).Cause;

    public int Logged(int id) => Process.Log.Entries(id).Count;

    public long Refused(SwimError reason) =>
        Member.Telemetry.Statistics.PacketsRefused.GetValueOrDefault(reason);

    public IReadOnlyList<SwimKey> GetKeys() => KeyFile ?? throw new FileNotFoundException();

    public void SaveKeys(IReadOnlyList<SwimKey> keys) => KeyFile = keys;

    public override string ToString() =>
        !IsRunning
            ? $"{number} does not run"
            : $"{number} sees {Member.Snapshot.Members.Count}, accepts [{string.Join(' ', Keys.Accepted)}] of {Keys.Ring.Id}, awaits [{string.Join(' ', Parts.Keys.Awaited)}]. {string.Join(' ', Hints)}";

    private T Readdressed<T>(T value)
    {
        cluster.ForgetAddresses();
        return value;
    }
}
