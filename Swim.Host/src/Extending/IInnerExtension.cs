namespace Swim.Host;

/// <summary>Marks an extension that other extensions call while they hold their own locks. It must never take one of those, and posts to them instead.</summary>
internal interface IInnerExtension;
