namespace Swim.Host;

/// <summary>
/// Which packets a member with keys encrypts, and which ones it accepts (R18.2). A running cluster gets encryption in three
/// steps, each at all members before the next: <see cref="Accepted"/>, <see cref="Preferred"/>, <see cref="Required"/>.
/// </summary>
public enum SwimEncryption
{
    /// <summary>Sends encrypted packets and accepts no others.</summary>
    Required = 0,

    /// <summary>Sends encrypted packets, and accepts plain ones too.</summary>
    Preferred = 1,

    /// <summary>Sends plain packets, and accepts encrypted ones too.</summary>
    Accepted = 2,
}
