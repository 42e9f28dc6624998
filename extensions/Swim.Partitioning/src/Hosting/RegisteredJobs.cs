using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// The jobs, leaders and workers that were registered for one cluster. They are tracked here because searching the services for each of thousands would be
/// slow.
/// </summary>
internal sealed class RegisteredJobs
{
    // The tags of jobs may take a quarter of the metadata. A tag has four bytes for its lengths.
    private const int MaxTagBytes = 16 << 10;

    // The most kinds of keyed workers, because each kind has 256 leases, and its failures must fit into the member's report for the dashboard.
    private const int MaxKindsOfWorkers = 16;

    private static readonly ConditionalWeakTable<IServiceCollection, Shared> OfServices = [];

    private readonly Shared _shared;
    private readonly HashSet<(string Option, string Value)> _claims = [];
    private readonly Dictionary<string, bool> _isLeader = [];
    private readonly HashSet<string> _workers = [];
    private readonly ISwimBuilder _builder;
    private int _tagBytes;
    private int _count;
    private bool _announcesApplication;

    private RegisteredJobs(ISwimBuilder builder, Shared shared)
    {
        _builder = builder;
        _shared = shared;
    }

    /// <summary>Sets the options of each job before its own callback does.</summary>
    public Action<ClusterJobOptions>? Defaults { get; set; }

    /// <summary>Whether a job was registered, which later defaults would not reach.</summary>
    public bool HasJobs => _isLeader.ContainsValue(false);

    public static RegisteredJobs Of(ISwimBuilder builder)
    {
        var shared = OfServices.GetOrCreateValue(builder.Services);

        if (!shared.Clusters.TryGetValue(builder.Name, out var jobs))
        {
            jobs = new RegisteredJobs(builder, shared);
            shared.Clusters[builder.Name] = jobs;
        }

        return jobs;
    }

    /// <summary>R22.18: makes the member tell the others which application it is.</summary>
    public void AnnounceApplication()
    {
        if (!_announcesApplication)
        {
            _announcesApplication = true;
            _builder.AddExtension(
                (services, member) =>
                    LeaseChoice.Announce(member, services.GetService<IHostEnvironment>()?.ApplicationName)
            );
        }
    }

    /// <exception cref="InvalidOperationException">There is no room for another job.</exception>
    public void RequireRoom() => JobLimit.RequireRoom(_count);

    /// <exception cref="ArgumentException">A job and a leader have the same name.</exception>
    public void Add(JobIdentity job)
    {
        _count++;
        _isLeader.TryAdd(job.Name, job.IsLeader);
        Bounds.Require(
            _isLeader[job.Name] == job.IsLeader,
            nameof(ClusterJobOptions.Name),
            $"is '{job.Name}' for a job and a leader, which would take each other's runs for their own. Give each its own"
        );
    }

    /// <exception cref="ArgumentException">Other workers have that name.</exception>
    /// <exception cref="InvalidOperationException">There is no room for another kind.</exception>
    public void AddWorkers(string name)
    {
        if (_workers.Count >= MaxKindsOfWorkers)
        {
            throw new InvalidOperationException(
                $"A member can have at most {MaxKindsOfWorkers} kinds of keyed workers. Call AddKeyedWorkers once for each class, with all of its keys."
            );
        }

        Bounds.Require(
            _workers.Add(name),
            nameof(SwimKeyedWorkerOptions.Name),
            $"is '{name}' for two kinds of keyed workers, which would share their leases. Give each its own"
        );
    }

    /// <summary>Registers a leader's name. Returns false if any cluster already has the name, because the name is the key of a service.</summary>
    public bool TryAddLeader(string name) => _shared.Leaders.Add(name);

    /// <summary>Returns false if a job of this class was registered before.</summary>
    public bool TryAddClass(Type job) => _shared.Classes.Add(job);

    /// <summary>Records the value of an option, and throws if another job with a schedule has the same value.</summary>
    public void Claim(string option, string? value) =>
        Bounds.Require(
            value is null || _claims.Add((option, value)),
            option,
            $"is '{value}' for two jobs with a Schedule, which would take each other's runs for their own. Give each its own"
        );

    /// <summary>
    /// Gives the member the tag of a job, if the tag is needed or the tags still have room. A job with a lease needs its tag only beside members without
    /// leases.
    /// </summary>
    public void AddTag(string tag, bool isNeeded)
    {
        _tagBytes += System.Text.Encoding.UTF8.GetByteCount(tag) + LeaseSettings.TagValue.Length + 4;

        if (isNeeded || _tagBytes <= MaxTagBytes)
        {
            _builder.AddTags(_ => new Dictionary<string, string> { [tag] = LeaseSettings.TagValue });
        }
    }

    private sealed class Shared
    {
        public Dictionary<string, RegisteredJobs> Clusters { get; } = [];
        public HashSet<string> Leaders { get; } = [];
        public HashSet<Type> Classes { get; } = [];
    }
}
