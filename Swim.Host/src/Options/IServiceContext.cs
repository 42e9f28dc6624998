namespace Swim.Host;

/// <summary>The context that a service makes before its node. The options carry it to the node, without knowing its layer.</summary>
internal interface IServiceContext;
