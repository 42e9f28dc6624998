using static Swim.Released.Behaviour.Versions;

namespace Swim.Released.Behaviour;

/// <content>Who is refused comes first, because a change there lets a stranger in.</content>
internal static partial class WebCases
{
    static partial void AddTo(List<Case> cases) =>
        cases.AddRange(
            new ClusterCase(
                "a client without a certificate asks through an instance that has one",
                "401",
                ForwardingPrograms.AskWithoutCertificateAsync
            ).Except(V887, "200"),
            new ClusterCase(
                "a login of another program in the default key folder comes to a ring with a directory",
                "it is refused",
                WebPrograms.ReadLoginOfStagingAsync
            ).Except(V887, "it is accepted"),
            new ClusterCase(
                "only the first instance has a middleware that refuses",
                "200",
                stop => ForwardingPrograms.AskThroughGuardAsync(afterMiddleware: false, stop)
            ).Except(V698, "403"),
            new ClusterCase(
                "only the first instance has a middleware that refuses, and ForwardAfterMiddleware is set",
                "403",
                stop => ForwardingPrograms.AskThroughGuardAsync(afterMiddleware: true, stop)
            ).Except(V887, "200"),
            new ClusterCase(
                "a page of another origin asks for a key whose owner cannot be reached",
                "503 for http://front",
                ForwardingPrograms.AskUnreachableOwnerAsync
            ).Except(V887, "503 for no origin"),
            new ClusterCase(
                "a test looks for the registration of the hub lifetime manager",
                "1",
                WebPrograms.CountLifetimeManagersAsync
            ).Except(V887, "2"),
            new ClusterCase(
                "a script reads 320 jobs from the data of the health check",
                "320",
                WebPrograms.CountJobsInHealthAsync
            ).Except(V887, "0")
        );
}
