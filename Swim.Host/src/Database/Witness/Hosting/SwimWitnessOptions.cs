namespace Swim.Host;

/// <summary>The options of a database table that serves as the witness of a cluster.</summary>
public sealed class SwimWitnessOptions
{
    private const string DefaultTableName = "swim_witness";

    /// <summary>
    /// The name of the table, as <c>TABLE</c> or <c>SCHEMA.TABLE</c>. The default is <c>swim_witness</c>.
    /// </summary>
    /// <remarks>
    /// Each part has up to 63 ASCII letters, digits and underscores, and does not begin with a digit. The
    /// name is not quoted, so it must not be an SQL keyword.
    /// </remarks>
    public string TableName { get; set; } = DefaultTableName;

    /// <exception cref="ArgumentException">The name is not valid; the message says what to write.</exception>
    internal void Validate() => Databases.RequireTableName(TableName, DefaultTableName);
}
