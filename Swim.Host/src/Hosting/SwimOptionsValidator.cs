using System.Text;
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

        var ignored = options.IgnoredSettings.ToHashSet(StringComparer.OrdinalIgnoreCase);
        var faults = options.Faults.FindAll(fault => !ignored.Contains(fault.Name));

        if (faults.Count > 0)
        {
            return ValidateOptionsResult.Fail(
                string.Join(Environment.NewLine, faults.Select(fault => fault.Message).Distinct())
            );
        }

        try
        {
            var node = options.ToNodeOptions();
            RequireKeysIfWanted(options, node);

            // Providers are made at the start. Here it only matters that there will be seeds.
            MachineAddresses.Choose(node, options.SeedsFile is not null || Has<ISeedProvider>() == true);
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
        if (options.KeysFile is not null || node.HasKeys || Has<ISwimKeyProvider>() != false)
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

    /// <summary>Whether the member has such a service; null if the container cannot tell.</summary>
    private bool? Has<T>() =>
        services.GetService<IServiceProviderIsKeyedService>()?.IsKeyedService(typeof(T), cluster);

    // The node has other names for some options. A reader would set those, without any effect.
    private static string InTheseOptions(string message) =>
        new StringBuilder(message.Split(" (Parameter '")[0])
            .Replace(nameof(SwimNodeOptions.AdvertiseEndPoint), nameof(SwimOptions.Advertise))
            .Replace(nameof(SwimNodeOptions.AdvertiseWithin), nameof(SwimOptions.Advertise))
            .Replace(nameof(SwimNodeOptions.BindEndPoint), nameof(SwimOptions.Bind))
            .Replace(nameof(SwimNodeOptions.MembersPath), nameof(SwimOptions.MembersFile))
            .ToString();
}
