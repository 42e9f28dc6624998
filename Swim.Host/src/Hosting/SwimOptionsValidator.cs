using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Swim.Host;

/// <summary>Makes all checks of a node on the options of one cluster, when the host starts.</summary>
internal sealed class SwimOptionsValidator(string cluster, IServiceProvider services)
    : IValidateOptions<SwimOptions>
{
    private bool _hasPassed;

    public ValidateOptionsResult Validate(string? name, SwimOptions options)
    {
        // A running member keeps its settings, so a mistake in a file that is read again must not reach it.
        if (name != cluster || _hasPassed)
        {
            return ValidateOptionsResult.Skip;
        }

        var faults = options
            .Faults.Where(fault =>
                !options.IgnoredSettings.Contains(fault.Name, StringComparer.OrdinalIgnoreCase)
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
            RequireKeysIfWanted(options, node);

            // Providers are made at the start. Here it only matters that there will be seeds.
            var hasProvider =
                options.SeedsFile is not null
                || services
                    .GetService<IServiceProviderIsKeyedService>()
                    ?.IsKeyedService(typeof(ISeedProvider), cluster) == true;
            MachineAddresses.Choose(node, hasProvider);
            _hasPassed = true;
            return ValidateOptionsResult.Success;
        }
        catch (ArgumentException exception)
        {
            var whose = cluster.Length == 0 ? "Swim" : $"Swim '{cluster}'";
            return ValidateOptionsResult.Fail($"{whose}: {InTheseOptions(exception.Message)}");
        }
    }

    private void RequireKeysIfWanted(SwimOptions options, SwimNodeOptions node)
    {
        var keyed = services.GetService<IServiceProviderIsKeyedService>();

        if (
            options.KeysFile is not null
            || node.HasKeys
            || keyed?.IsKeyedService(typeof(ISwimKeyProvider), cluster) != false
        )
        {
            return;
        }

        Bounds.Require(
            !options.WantsEncryption,
            nameof(options.Encryption),
            $"is {options.Encryption}, but there are no keys. Set KeysFile or Keys ('swim keygen' makes one), or leave Encryption out to send plain packets"
        );

        if (
            SettingsSource
                .Unread(services, cluster, options)
                .FirstOrDefault(unread => unread.IsOurKeys)
                .Text is
            { } text
        )
        {
            throw new ArgumentException($"This member has no keys. {text}");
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
            .Replace(
                nameof(SwimNodeOptions.AdvertiseWithin),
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
