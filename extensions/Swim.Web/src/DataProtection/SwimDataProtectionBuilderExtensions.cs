using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Swim.Web.DataProtection;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>
/// Extension methods that share the Data Protection keys between the instances of an application, so that a
/// login on one instance is valid on all.
/// </summary>
public static class SwimDataProtectionBuilderExtensions
{
    /// <summary>
    /// Shares the Data Protection keys with the other instances of this application, and saves a copy in a folder of this
    /// deployment, below the folder in which ASP.NET Core keeps keys by default.
    /// </summary>
    /// <remarks>
    /// Instances belong together if they have the same name in <c>SetApplicationName</c>, which defaults to the application name of the host.
    /// This method adds the member as <c>AddSwim</c> does. The host refuses to start unless the cluster encrypts its traffic or the member
    /// is on loopback. If the application also calls another <c>PersistKeysTo</c> method, that repository is read and written too. So a database
    /// can keep the keys of instances without a disk, and instances with and without Swim can run side by side. To read what the application has protected without Swim, call
    /// <see cref="ImportDefaultKeysToSwim"/>.
    /// </remarks>
    /// <param name="builder">The builder that <c>AddDataProtection</c> returned.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="InvalidOperationException">The method was already called.</exception>
    public static IDataProtectionBuilder PersistKeysToSwim(this IDataProtectionBuilder builder) =>
        builder.PersistKeysToSwim(directory: null, cluster: "");

    /// <summary>
    /// Shares the Data Protection keys with the other instances of this application, and saves a copy of all
    /// keys in a directory, so that they survive when all instances stop.
    /// </summary>
    /// <param name="builder">The builder that <c>AddDataProtection</c> returned.</param>
    /// <param name="directory">The directory of this instance. It has the format of <c>PersistKeysToFileSystem</c>, and its keys are kept.</param>
    /// <inheritdoc cref="PersistKeysToSwim(IDataProtectionBuilder)"/>
    public static IDataProtectionBuilder PersistKeysToSwim(
        this IDataProtectionBuilder builder,
        DirectoryInfo directory
    )
    {
        ArgumentNullException.ThrowIfNull(directory);
        return builder.PersistKeysToSwim(directory, cluster: "");
    }

    /// <summary>Shares the Data Protection keys with the other instances of this application in one of its named clusters.</summary>
    /// <param name="builder">The builder that <c>AddDataProtection</c> returned.</param>
    /// <param name="directory">The directory in which this instance keeps a copy of all keys; null for the default folder.</param>
    /// <param name="cluster">The name given to <c>AddSwim</c>; empty for the default one.</param>
    /// <inheritdoc cref="PersistKeysToSwim(IDataProtectionBuilder)"/>
    public static IDataProtectionBuilder PersistKeysToSwim(
        this IDataProtectionBuilder builder,
        DirectoryInfo? directory,
        string cluster
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(cluster);
        KeyRingRegistration.Add(builder.Services, cluster, directory);
        return builder;
    }

    /// <summary>
    /// Makes the key ring import the keys in ASP.NET Core's default folder, so that what they have protected stays readable.
    /// </summary>
    /// <remarks>
    /// All programs of a user share that folder. The application then accepts the logins of each one that has the same application name, such
    /// as a staging copy. It has no effect without <c>PersistKeysToSwim</c>.
    /// </remarks>
    /// <param name="builder">The builder that <c>AddDataProtection</c> returned.</param>
    /// <returns>The builder.</returns>
    public static IDataProtectionBuilder ImportDefaultKeysToSwim(this IDataProtectionBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.TryAddSingleton(new DefaultKeysRequest());
        return builder;
    }
}
