namespace Swim.Host;

/// <summary>
/// Identifies an extension that other extensions call under their own locks. It must never take their locks, and posts to those extensions instead.
/// </summary>
internal interface IInnerExtension;
