using System.Data.Common;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>
/// Extension methods that make a table in PostgreSQL, SQLite, MySQL or SQL Server the witness of a cluster,
/// which tells a lost machine from a network partition.
/// </summary>
/// <remarks>
/// With a witness, a job moves to the survivor of two instances, and caches keep their entries after a
/// machine is lost. Use the database from which the cached data comes. Each member keeps one connection open,
/// and renews a row every two seconds. The table is created if it is missing. In Development without
/// <see cref="SwimOptions.Bind"/>, the member does not use the database.
/// </remarks>
public static class SwimDatabaseWitnessExtensions
{
    /// <summary>
    /// Adds a witness in the database of the <see cref="DbDataSource"/> in the service container, such as the
    /// one that <c>AddNpgsqlDataSource</c> registers.
    /// </summary>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    /// <exception cref="InvalidOperationException">The member already has a witness.</exception>
    public static ISwimBuilder AddDatabaseWitness(
        this ISwimBuilder builder,
        Action<SwimWitnessOptions>? configure = null
    ) =>
        builder.AddDatabaseWitness(
            services => Databases.RegisteredSource(services, nameof(AddDatabaseWitness)),
            configure
        );

    /// <summary>Adds a witness in the database of an ADO.NET provider factory and a connection string.</summary>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="factory">The factory of the driver, such as <c>SqlClientFactory.Instance</c>.</param>
    /// <param name="connectionString">The connection string. If it is null or empty, a host that would use the database fails to start.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    /// <exception cref="InvalidOperationException">The member already has a witness.</exception>
    public static ISwimBuilder AddDatabaseWitness(
        this ISwimBuilder builder,
        DbProviderFactory factory,
        string? connectionString,
        Action<SwimWitnessOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(factory);
        return builder.AddDatabaseWitness(
            Databases.AddSource(builder.Services, factory, connectionString, nameof(AddDatabaseWitness)),
            configure
        );
    }

    /// <summary>Adds a witness in the database of the data source that a callback returns, such as a keyed one.</summary>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="getDataSource">Returns the data source when the host starts. The member does not dispose it.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    /// <exception cref="InvalidOperationException">The member already has a witness.</exception>
    public static ISwimBuilder AddDatabaseWitness(
        this ISwimBuilder builder,
        Func<IServiceProvider, DbDataSource> getDataSource,
        Action<SwimWitnessOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(getDataSource);
        var options = new SwimWitnessOptions();
        configure?.Invoke(options);
        options.Validate();
        var tableName = options.TableName;

        if (builder.Services.Any(IsOwnTable))
        {
            throw new InvalidOperationException(
                "A member has only one witness. Remove one of the calls of AddDatabaseWitness."
            );
        }

        var page = new WitnessPage();
        builder.Services.AddKeyedSingleton(builder.Name, (services, _) =>
            new WitnessDatabase(getDataSource(services), tableName)
        );
        builder.AddExtension(Attach);
        builder.Services.AddKeyedSingleton<IDashboardPage>(builder.Name, page);
        return builder;

        bool IsOwnTable(ServiceDescriptor service) =>
            service.ServiceType == typeof(WitnessDatabase) && Equals(service.ServiceKey, builder.Name);

        void Attach(IServiceProvider services, IMemberContext member)
        {
            if (!member.IsTestHost && services.GetMemberSettings(builder.Name).UsesDatabase)
            {
                var table = services.GetRequiredKeyedService<WitnessDatabase>(builder.Name);
                page.Keeper = MemberWitness.Attach(
                    member,
                    table,
                    services.GetRequiredService<ILogger<SwimNode>>()
                );
            }
        }
    }
}
