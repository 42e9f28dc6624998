using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using static Swim.Host.Bounds;

namespace Swim.Host;

/// <summary>Helpers that the table of seeds and the table of the witness share.</summary>
internal static class Databases
{
    // PostgreSQL cuts off longer names.
    private const int MaxIdentifierLength = 63;

    /// <exception cref="ArgumentException">The name cannot be put into SQL as it is.</exception>
    public static void RequireTableName(string? name, string example) =>
        Require(
            name?.Split('.') is { Length: <= 2 } parts && parts.All(IsIdentifier),
            "TableName",
            $"must be TABLE or SCHEMA.TABLE, each of up to {MaxIdentifierLength} letters, digits and underscores, as in {example}, but is '{name}'"
        );

    /// <summary>Returns the data source of the application. An error names the method that needs it.</summary>
    public static DbDataSource RegisteredSource(IServiceProvider services, string method) =>
        services.GetService<DbDataSource>()
        ?? throw new InvalidOperationException(
            $"{method} found no DbDataSource among the services. Add one, or pass the factory of your driver and a connection string, as in {method}(NpgsqlFactory.Instance, connectionString)."
        );

    /// <summary>Registers a data source, and returns how to get it. An error names the method that needs it.</summary>
    public static Func<IServiceProvider, DbDataSource> AddSource(
        IServiceCollection services,
        DbProviderFactory factory,
        string? connectionString,
        string method
    )
    {
        // The container disposes the data source. The private key keeps it from the application's own services.
        var key = new object();
        services.AddKeyedSingleton(key, (_, _) => Create());
        return provider => provider.GetRequiredKeyedService<DbDataSource>(key);

        DbDataSource Create() =>
            string.IsNullOrWhiteSpace(connectionString)
                ? throw new InvalidOperationException(
                    $"The connection string of {method} is empty. Check its name in the section ConnectionStrings of the configuration."
                )
                : factory.CreateDataSource(connectionString);
    }

    [SuppressMessage(
        "Security",
        "CA2100",
        Justification = "The callers insert only the validated name of a table into their SQL."
    )]
    public static DbCommand Command(DbConnection connection, string sql, (string, object)[] parameters)
    {
        var command = connection.CreateCommand();
        command.CommandText = sql;

        foreach (var (name, value) in parameters)
        {
            var parameter = command.CreateParameter();
            parameter.ParameterName = name;
            parameter.Value = value;
            command.Parameters.Add(parameter);
        }

        return command;
    }

    private static bool IsIdentifier(string name) =>
        name.Length is > 0 and <= MaxIdentifierLength
        && !char.IsAsciiDigit(name[0])
        && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_');
}
