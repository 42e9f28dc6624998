using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Swim.Host;

/// <summary>Makes all checks of a node on the options of one cluster, when the host starts.</summary>
internal sealed class SwimOptionsValidator(string cluster, IServiceProvider services)
    : IValidateOptions<SwimOptions>
{
    public ValidateOptionsResult Validate(string? name, SwimOptions options)
    {
        if (name != cluster)
        {
            return ValidateOptionsResult.Skip;
        }

        var faults = options
            .Faults.Where(fault =>
                !options.IgnoredSettings.Contains(fault.UnknownName, StringComparer.OrdinalIgnoreCase)
            )
            .Select(fault => fault.Message)
            .Distinct()
            .ToList();

        if (faults.Count > 0)
        {
            return ValidateOptionsResult.Fail(string.Join(Environment.NewLine, faults));
        }

        try
        {
            var node = options.ToNodeOptions();
            Bounds.Require(
                !options.WantsEncryption
                    || options.KeysFile is not null
                    || node.HasKeys
                    || services
                        .GetService<IServiceProviderIsKeyedService>()
                        ?.IsKeyedService(typeof(ISwimKeyProvider), cluster) != false,
                nameof(options.Encryption),
                $"is {options.Encryption}, but there are no keys. Set KeysFile or Keys ('swim keygen' makes one), or leave Encryption out to send plain packets"
            );
            return ValidateOptionsResult.Success;
        }
        catch (ArgumentException exception)
        {
            var whose = cluster.Length == 0 ? "Swim" : $"Swim '{cluster}'";
            return ValidateOptionsResult.Fail($"{whose}: {InTheseOptions(exception.Message)}");
        }
    }

    // The node has other names for some options. A reader would set those, without any effect.
    private static string InTheseOptions(string message) =>
        message
            .Split(" (Parameter '")[0]
            .Replace(
                nameof(SwimNodeOptions.AdvertiseEndPoint),
                nameof(SwimOptions.Advertise),
                StringComparison.Ordinal
            )
            .Replace(nameof(SwimNodeOptions.BindEndPoint), nameof(SwimOptions.Bind), StringComparison.Ordinal)
            .Replace(
                nameof(SwimNodeOptions.MembersPath),
                nameof(SwimOptions.MembersFile),
                StringComparison.Ordinal
            );
}
