using System.Numerics;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.AspNetCore.DataProtection.XmlEncryption;
using Microsoft.Extensions.Logging;

namespace Swim.Web.DataProtection;

/// <summary>The folder in which ASP.NET Core keeps the keys of all applications of a user that set no repository.</summary>
/// <param name="FullName">Its path; null if the user has no profile.</param>
internal sealed record DefaultFolder(string? FullName)
{
    /// <summary>Encrypts the keys in this folder where ASP.NET Core encrypts its own; otherwise null.</summary>
    public DiskProtection? Protection { get; init; }

    public static DefaultFolder Find(ILoggerFactory loggers)
    {
        var isAppService = !string.IsNullOrEmpty(Environment.GetEnvironmentVariable("WEBSITE_INSTANCE_ID"));

        // All machines of an App Service plan share that folder.
        if (isAppService && Environment.GetEnvironmentVariable("HOME") is { Length: > 0 } home)
        {
            return new(Path.Combine(home, "ASP.NET", "DataProtection-Keys"));
        }

        return new(FileSystemXmlRepository.DefaultKeyStorageDirectory?.FullName)
        {
            Protection = OperatingSystem.IsWindows()
                ? new(new DpapiXmlEncryptor(protectToLocalMachine: false, loggers), new DpapiXmlDecryptor())
                : null,
        };
    }

    /// <summary>
    /// Returns the key directory of a deployment, and creates it if the deployment has none; null if that is not possible. It is below this
    /// folder, so a volume that was mounted for ASP.NET Core's keys also keeps it. If the owner of a directory with keys is unclear, the result is
    /// that directory, so that the user is asked at startup instead of losing the keys.
    /// </summary>
    public DirectoryInfo? DirectoryOf(Deployment deployment)
    {
        if (FullName is null)
        {
            return null;
        }

        try
        {
            var all = Directory.CreateDirectory(Path.Combine(FullName, "swim"));
            var prefix = $"{deployment.Prefix}-{KeyRingEntry.HashOf($"{deployment.Environment}")}-";
            var own = prefix + deployment.Hash;
            var known =
                from directory in all.EnumerateDirectories($"{deployment.Prefix}-*")
                let parts = new OwnerNote(directory.FullName, deployment).Compare()
                let owner = Deployment.OwnerOf(parts)
                where owner == Owner.Same || (owner != Owner.Other && directory.EnumerateFiles("*.xml").Any())
                where owner != Owner.None || directory.Name.StartsWith(prefix, StringComparison.Ordinal)
                where !IsBusy(directory)
                orderby parts?.HasFlag(NewParts.Environment) == true, owner, BitOperations.PopCount(
                    (uint)(parts ?? 0)
                ), deployment.IsStandalone && directory.Name != own, directory.Name
                select directory;
            var chosen = known.FirstOrDefault() ?? all.CreateSubdirectory(own);
            return IsBusy(chosen) ? all.CreateSubdirectory($"{own}-2") : chosen;
        }
        catch (Exception exception) when (KeyDirectory.IsFailure(exception))
        {
            return null;
        }

        // Two checkouts of a project run side by side in Development, and never form a cluster.
        bool IsBusy(DirectoryInfo directory)
        {
            using var processes = new ProcessNotes(directory.FullName, deployment);
            return deployment.IsStandalone && processes.FindOthers().Count > 0;
        }
    }
}
