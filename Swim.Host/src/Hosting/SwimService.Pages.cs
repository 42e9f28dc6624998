using Microsoft.Extensions.DependencyInjection;

namespace Swim.Host;

/// <content>The dashboard pages that the service has registered.</content>
internal sealed partial class SwimService
{
    private void AddPages(SwimNode node)
    {
        // Two registrations of one type give the same singleton.
        foreach (var page in services.GetKeyedServices<IDashboardPage>(name).Distinct())
        {
            node.AddDashboardPage(page);
        }

        // The messages page is announced only after the first use of messages, because the announcement would itself be such a use.
        _ = Messenger.Used.ContinueWith(
            _ => Pool.Run(Announce),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );

        Task Announce()
        {
            node.GetPages().AnnounceMessages();
            return Task.CompletedTask;
        }
    }
}
