using System.Net;
using Swim.Web.DataProtection;

namespace Swim.Web.Tests.Simulated;

/// <summary>The key ring of one process, with the extension and the driver that ship. It stands in only for Data Protection's key manager.</summary>
internal sealed class VirtualKeyRing
{
    /// <summary>The topic of the default application.</summary>
    public const string ShopTopic = "data-protection.Shop";

    private const string Dates =
        "<creationDate>2026-01-01T00:00:00Z</creationDate><activationDate>2026-01-01T00:00:00Z</activationDate><expirationDate>2026-04-01T00:00:00Z</expirationDate>";

    /// <summary>Starts a new process on the machine.</summary>
    public VirtualKeyRing(
        VirtualCluster cluster,
        VirtualMachine machine,
        string application = "Shop",
        string? directory = null
    )
    {
        Application = application;
        machine.StartWith(process => Attach(process, directory));
    }

    /// <summary>Adds the key ring to a process that is starting.</summary>
    public VirtualKeyRing(VirtualProcess process, string application)
    {
        Application = application;
        Attach(process, directory: null);
    }

    public VirtualMachine Machine => Process.Machine;
    public VirtualProcess Process { get; private set; } = null!;
    public string Application { get; }
    public double StartedAt => Process.StartedAt;
    public KeyRingStore Store { get; private set; } = null!;
    public KeyRingExtension Extension { get; private set; } = null!;
    public KeyRingWaits Waits { get; private set; } = null!;
    public KeyRingReplica Replica => Store.Replica;
    public bool IsStopping => Process.IsStopping;

    /// <summary>The number of calls that this process has sent. The messenger updates the number at most once a second.</summary>
    public long Calls =>
        Process
            .Context.Messenger.Telemetry.Counts.Read()
            .Where(count => count.Name.Contains("data-protection"))
            .Sum(count => count.Sent);

    /// <summary>How often the extension has asked for a usable key.</summary>
    public int KeyRequests { get; private set; }

    /// <summary>Runs when the extension asks for a usable key.</summary>
    public Action? MakeKey { get; set; }

    public IEnumerable<string> Problems =>
        Process
            .Parts.Diagnosis.Hints.Read()
            .Where(hint => hint.Kind == SwimHintKind.LoginsAtRisk)
            .Select(hint => hint.Text);

    /// <summary>Whether the ring has no problem and no pending timer, such as the timer of a retry.</summary>
    public bool IsIdle => Extension.DueAt == MemberClock.Never && !Problems.Any();

    public static KeyRingEntry Key(Guid id, int size = 600) =>
        KeyRingEntry.Parse($"<key id='{id}'>{Dates}<descriptor>{new string('x', size)}</descriptor></key>")!;

    public static KeyRingEntry[] Keys(int count) =>
        [.. Enumerable.Range(0, count).Select(_ => Key(Guid.NewGuid()))];

    /// <summary>A machine on loopback, where keys may travel without encryption.</summary>
    public static VirtualMachine AddLocal(VirtualCluster cluster, params VirtualMachine[] seeds)
    {
        var machine = cluster.Add(null, seeds);
        machine.EndPoint = new IPEndPoint(IPAddress.Loopback, 7000 + machine.Number);
        return machine;
    }

    /// <summary>Changes the ring as the repository does. The task ends when the repository would stop waiting, if it had no timeout.</summary>
    public Task Add(params KeyRingEntry[] entries) =>
        InVirtualTime(() =>
        {
            Store.Add(entries);
            return Extension.ShareAsync();
        });

    public Task LookFor(Guid id) => InVirtualTime(() => Waits.LookForAsync(id));

    public bool HasLogged(int id) => Process.Log.Entries(id).Count > 0;

    public void Stop(double finishSeconds = 0) => Process.Stop(finishSeconds);

    public override string ToString() => $"{Application} {Process}";

    /// <summary>Begins a task without the test's synchronization context, under which the code after an await would move to the thread pool.</summary>
    private static Task InVirtualTime(Func<Task> begin)
    {
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        var task = begin();
        SynchronizationContext.SetSynchronizationContext(context);
        return task;
    }

    private void Attach(VirtualProcess process, string? directory)
    {
        Process = process;
        var member = process.Context;
        var logger = member.CreateLogger(process.Log);
        var problems = new KeyRingProblems(
            (kind, subject, text) => member.SetHint(kind, subject, text),
            logger
        );
        Store = new KeyRingStore(problems);

        if (directory is not null)
        {
            Store.Open(new KeyDirectory(new(directory), logger));
        }

        Extension = KeyRingExtension.Attach(member, Application, Store, problems, RequestKey, logger);
        Waits = new KeyRingWaits(Replica, Extension, member);
    }

    /// <summary>Runs <see cref="MakeKey"/> as a step of the cluster, because the extension would ignore a failure of this background operation.</summary>
    private Task RequestKey()
    {
        KeyRequests++;
        Process.Cluster.After(0, () => MakeKey?.Invoke());
        return Task.CompletedTask;
    }
}
