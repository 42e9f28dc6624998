using Microsoft.AspNetCore.DataProtection.Internal;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.AspNetCore.DataProtection.XmlEncryption;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>Assembles the parts of the key ring that do not depend on Data Protection's key manager, which itself needs them.</summary>
internal sealed class KeyRingParts
{
    private readonly IServiceProvider _services;
    private readonly IMemberContext _member;
    private readonly Lazy<Deployment> _deployment;
    private readonly ILogger _logger;
    private int _takeOvers;

    public KeyRingParts(IServiceProvider services, string cluster, DirectoryInfo? directory)
    {
        var loggers = services.GetRequiredService<ILoggerFactory>();
        _services = services;
        _member = services.GetMemberContext(cluster);
        _logger = _member.CreateLogger(loggers.CreateLogger(KeyRingService.LogCategory));
        Names = ApplicationNames.Of(services);
        _deployment = new(() => Deployment.Of(services, cluster, Names));
        Problems = new KeyRingProblems(
            (kind, subject, text) => _member.SetHint(kind, subject, text),
            _logger
        );
        Store = new KeyRingStore(Problems);

        // A test host neither reads the keys of production nor adds its own to them.
        Open(_member.IsTestHost ? null : directory);
        Extension = KeyRingExtension.Attach(_member, Names.Own, Store, Problems, MakeKey, _logger);
        Waits = new KeyRingWaits(Store.Replica, Extension, _member);
        Repository = new SwimXmlRepository(Store, Waits);
        Checks = new KeyRingChecks(_member, Store, Problems, Names);
        Guard = new DirectoryGuard(_member, Store, Names, _deployment);
        Gate = new LoginGate(_member, Store, Waits);

        // Data Protection makes a key when it is asked for its default one and has none.
        Task MakeKey() =>
            Task.FromResult(services.GetRequiredService<SharedKeyRing>().GetCurrentKeyRing().DefaultKeyId);
    }

    public ApplicationNames Names { get; }
    public KeyRingProblems Problems { get; }
    public KeyRingStore Store { get; }
    public KeyRingExtension Extension { get; }
    public KeyRingWaits Waits { get; }
    public SwimXmlRepository Repository { get; }
    public KeyRingChecks Checks { get; }
    public DirectoryGuard Guard { get; }
    public LoginGate Gate { get; }

    /// <summary>Schedules the syncs with the former repository; null unless the application has set another repository too.</summary>
    public KeyMirror? Mirror { get; private set; }

    /// <summary>
    /// Makes the ring Data Protection's repository. A repository that the application has set is kept in sync with the ring. Without such a
    /// repository, the ring is saved where ASP.NET Core would save its keys, unless the application has named a directory.
    /// </summary>
    public void ReplaceRepository(KeyManagementOptions options)
    {
        var former = options.XmlRepository == Repository ? null : options.XmlRepository;
        options.XmlRepository = Repository;

        // The container makes the options anew for each of their interfaces.
        if (_member.IsTestHost || Interlocked.Increment(ref _takeOvers) > 1)
        {
            return;
        }

        if (former is null)
        {
            UseDefaultFolder();
        }
        else
        {
            Store.Former = new FormerRepository(former, Store, Problems);
            Mirror = KeyMirror.Attach(_member, Names.Own, Store.Replica, Store.Former);
        }

        ImportDefaultKeys(former, options.XmlEncryptor);
        Checks.Begin(options.XmlEncryptor);
    }

    private void UseDefaultFolder()
    {
        if (Store.DirectoryName is null)
        {
            var folder = _services.GetRequiredService<DefaultFolder>();
            Open(folder.DirectoryOf(_deployment.Value), folder.Protection);
        }

        if (Store.DirectoryName is null)
        {
            KeyRingLog.NoDirectory(_logger);
        }
    }

    private void ImportDefaultKeys(IXmlRepository? former, IXmlEncryptor? encryptor)
    {
        var isRequested = _services.GetService<DefaultKeysRequest>() is not null;

        // An application with a repository of its own has probably never used the default keys, so it is not told of them.
        if (former is not null && !isRequested)
        {
            return;
        }

        var directory = _services.GetService<IConfiguration>()?[DefaultKeys.ReadOnlySetting]
            is { Length: > 0 } provided
            ? provided
            : _services.GetRequiredService<DefaultFolder>().FullName;

        // Instances without Swim still protect data with the keys of that repository, so the ring must not get retired copies of them.
        if (
            former is FileSystemXmlRepository shared
            && directory is not null
            && Path.GetRelativePath(directory, shared.Directory.FullName) == "."
        )
        {
            return;
        }

        var formerName = Names.IsChosen ? null : Names.ContentRoot;
        var activator = _services.GetRequiredService<IActivator>();
        new DefaultKeys(Store, formerName, encryptor, activator, _logger).Import(directory, isRequested);
    }

    private void Open(DirectoryInfo? directory, DiskProtection? protection = null)
    {
        if (directory is not null)
        {
            // This constructor warns if the directory ends with its container.
            _ = new FileSystemXmlRepository(directory, _services.GetRequiredService<ILoggerFactory>());
            Store.Open(new KeyDirectory(directory, _logger, protection));
        }
    }
}
