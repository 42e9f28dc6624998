namespace Swim.Host;

/// <summary>
/// The member's context, which a service creates before its node. The options pass it to the node by this interface, because its class is in a higher layer.
/// </summary>
internal interface IServiceContext;
