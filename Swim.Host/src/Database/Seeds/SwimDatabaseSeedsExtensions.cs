using System.Data.Common;
using Swim.Host;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>
/// Extension methods that let members find each other through a table in PostgreSQL, SQLite, MySQL or SQL
/// Server.
/// </summary>
/// <remarks>
/// Each member registers its address in the table, renews it, and removes it when it stops. The table is
/// created if it is missing. In Development without <see cref="SwimOptions.Bind"/>, the member does not use the database.
/// </remarks>
public static class SwimDatabaseSeedsExtensions
{
    /// <summary>
    /// Makes members find each other through a database table, using the <see cref="DbDataSource"/> in the
    /// service container, such as the one that <c>AddNpgsqlDataSource</c> registers.
    /// </summary>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public static ISwimBuilder AddDatabaseSeeds(
        this ISwimBuilder builder,
        Action<DatabaseSeedOptions>? configure = null
    ) =>
        builder.AddDatabaseSeeds(
            services => Databases.RegisteredSource(services, nameof(AddDatabaseSeeds)),
            configure
        );

    /// <summary>
    /// Makes members find each other through a database table, using an ADO.NET provider factory and a
    /// connection string.
    /// </summary>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="factory">The factory of the driver, such as <c>SqlClientFactory.Instance</c>.</param>
    /// <param name="connectionString">The connection string. If it is null or empty, a host that would use the database fails to start.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public static ISwimBuilder AddDatabaseSeeds(
        this ISwimBuilder builder,
        DbProviderFactory factory,
        string? connectionString,
        Action<DatabaseSeedOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(factory);
        return builder.AddDatabaseSeeds(
            Databases.AddSource(builder.Services, factory, connectionString, nameof(AddDatabaseSeeds)),
            configure
        );
    }

    /// <summary>
    /// Makes members find each other through a database table, using the data source that a callback returns,
    /// such as a keyed one.
    /// </summary>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="getDataSource">Returns the data source when the member starts. The member does not dispose it.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    public static ISwimBuilder AddDatabaseSeeds(
        this ISwimBuilder builder,
        Func<IServiceProvider, DbDataSource> getDataSource,
        Action<DatabaseSeedOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(getDataSource);
        var options = new DatabaseSeedOptions();
        configure?.Invoke(options);
        var own = options.Checked();
        builder.Services.AddKeyedSingleton(builder.Name, (services, _) =>
            new DatabaseSeedProvider(getDataSource(services), own)
        );
        return builder;
    }
}
