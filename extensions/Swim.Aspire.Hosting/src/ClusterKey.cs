using System.Security.Cryptography;
using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>The secret parameter <c>NAME-key</c>, which holds the key of a cluster unless the AppHost names another parameter.</summary>
internal static class ClusterKey
{
    private const int Size = 32;

    private const string Advice =
        "Create the cluster's key once with 'openssl rand -base64 32', and use the same key for every deployment. "
        + "If the cluster already runs without a key, a key alone would split it, so first give its members Swim__Encryption=Accepted.";

    /// <summary>
    /// Creates the parameter outside the AppHost's model, as Aspire does for the password of a database. So the AppHost can have its own
    /// parameter of that name, and a deployment asks for the value only if a member refers to it.
    /// </summary>
    public static ParameterResource CreateParameter(IDistributedApplicationBuilder builder, string cluster)
    {
        var name = $"{cluster}-key";

        // Local members end with their AppHost. Deployed members meet those of the next deployment, so their key is never generated.
        var localKey = builder.ExecutionContext.IsRunMode
            ? Convert.ToBase64String(RandomNumberGenerator.GetBytes(Size))
            : null;

        return new ParameterResource(name, _ => ReadValue(), secret: true) { Description = Advice };

        // Like Aspire, this accepts underscores, because a shell allows no hyphen in the name of a variable.
        string ReadValue() =>
            builder.Configuration[$"Parameters:{name}"]
            ?? builder.Configuration[$"Parameters:{name.Replace('-', '_')}"]
            ?? localKey
            ?? throw new MissingParameterValueException($"Set the secret parameter '{name}'. {Advice}");
    }
}
