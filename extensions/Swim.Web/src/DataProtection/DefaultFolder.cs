using Microsoft.AspNetCore.DataProtection.Repositories;

namespace Swim.Web.DataProtection;

/// <summary>The folder in which ASP.NET Core keeps the keys of all applications of a user that set no repository.</summary>
/// <param name="FullName">Its path; null if the user has no profile.</param>
internal sealed record DefaultFolder(string? FullName)
{
    public static DefaultFolder Find()
    {
        var isAppService = !string.IsNullOrEmpty(Environment.GetEnvironmentVariable("WEBSITE_INSTANCE_ID"));
        return new(
            isAppService && Environment.GetEnvironmentVariable("HOME") is { Length: > 0 } home
                ? Path.Combine(home, "ASP.NET", "DataProtection-Keys")
                : FileSystemXmlRepository.DefaultKeyStorageDirectory?.FullName
        );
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
            var known =
                from directory in all.EnumerateDirectories($"{prefix}*")
                let users = new DirectoryUsers(directory.FullName, deployment)
                let owner = users.FindOwner()
                where owner == Owner.Same || (owner != Owner.Other && directory.EnumerateFiles("*.xml").Any())
                orderby owner, users.CountDifferences(), directory.Name
                select directory;
            return known.FirstOrDefault()
                ?? all.CreateSubdirectory(
                    prefix + KeyRingEntry.HashOf(string.Join('\n', deployment.NoteLines))
                );
        }
        catch (Exception exception) when (KeyDirectory.IsFailure(exception))
        {
            return null;
        }
    }
}
