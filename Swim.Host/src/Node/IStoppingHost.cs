namespace Swim.Host;

/// <summary>The steps that a host adds to the stop of its member. <see cref="MemberStop"/> calls them in this order.</summary>
internal interface IStoppingHost
{
    /// <summary>Waits while other instances stop sending work to this instance. The extensions use that time to finish their work.</summary>
    Task DrainAsync(CancellationToken limit);

    /// <summary>Removes the member from its tables of seeds, and stops offering it to the application.</summary>
    Task WithdrawAsync();

    /// <summary>Lets the registered handlers finish what the member has received, and then cancels them.</summary>
    Task EndHandlersAsync(CancellationToken shutdown);
}
