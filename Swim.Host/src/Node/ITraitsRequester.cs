namespace Swim.Host;

/// <summary>Lets ownership find out which members run the first release, although they have no name and no tags.</summary>
internal interface ITraitsRequester
{
    /// <summary>The options of the running member, which have its clock and its probe period.</summary>
    SwimNodeOptions NodeOptions { get; }
}
