namespace Swim.Host;

/// <summary>The names by which an error refers to those options that a node and a service name differently.</summary>
internal sealed record OptionNames(string Bind, string Advertise, string AdvertiseWithin, string MembersFile)
{
    public static OptionNames OfNode { get; } =
        new(
            nameof(SwimNodeOptions.BindEndPoint),
            nameof(SwimNodeOptions.AdvertiseEndPoint),
            nameof(SwimNodeOptions.AdvertiseWithin),
            nameof(SwimNodeOptions.MembersPath)
        );

    public static OptionNames OfService { get; } = new("Bind", "Advertise", "Advertise", "MembersFile");
}
