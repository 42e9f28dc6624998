using System.Net;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Swim.Repository.Tests;

/// <summary>Every setting has a check and every wait a bound, or it is listed here with its reason.</summary>
public sealed class BoundTests
{
    private static readonly string[] Unchecked =
    [
        // Only the log has it, unless there is a schedule.
        "ClusterJobOptions.Name",
        // The host validates them at its start.
        "OwnerForwardingOptions.Address",
        "OwnerForwardingOptions.RetryTimeout",
        "OwnerForwardingOptions.RetryTimeout",
        // Any value will do.
        "SwimNodeOptions.NodeName",
        // An empty name, as from an empty environment variable, means none.
        "SwimOptions.InstanceOf",
        // An empty path turns the default file off.
        "SwimOptions.MembersFile",
        // The first call says that there is no such member.
        "SwimServiceEndpointProviderOptions.Cluster",
    ];

    private static readonly string[] Unbounded =
    [
        // They end with a token that was cancelled, or with the member.
        "ClusterOwnership.cs: _following",
        "JobLimit.cs: job()",
        "JobRunner.cs: driver.Shared.Ended",
        "SwimNode.cs: _readers.FirstActive",
        "SwimService.Sharing.cs: _started.Task",
        "ServiceDirectory.cs: _started.Task",
        // The loop answers each request that it took, also when it stops.
        "NodeLoop.cs: result.Task",
        "StateWrites.cs: Task.WhenAny(written.Task,loop.Completion)",
        "StateWrites.cs: written.Task",
        // The gate ends each call within two minutes, or with the member.
        "GatedCalls.cs: ended.Task",
        "MemberContext.cs: decided.Task",
        // It has a thread of its own and the driver's timeout, and the witness waits for it only a second at a time.
        "WitnessConnector.cs: source.OpenConnectionAsync().AsTask().GetAwaiter().GetResult()",
        // What is waited for has a token or a timeout of its own.
        "RemovalSender.cs: publishing",
        "ReportedJobs.cs: fetch(member)",
        "MemberStop.cs: finishing",
        "ClusterHybridCache.Changes.cs: change",
        "ClusterHybridCache.Changes.cs: removing",
        "ClusterHybridCache.Changes.cs: room",
        "ClusterHybridCache.cs: result",
        "LastingTags.cs: change",
        "LastingTags.cs: update",
        "MemberPages.cs: Task.WhenAll(reading)",
        "RecentResult.cs: work()",
        "ServedPage.cs: Task.WhenAll(others.Take(MaxAsked).Select(TryAskAsync))",
        "ServiceDirectory.cs: lateMembers",
        "RecentWrites.cs: previous",
        "RecentWrites.cs: send()",
        "SecondLevel.cs: reading",
        "SwimService.Stopping.cs: Task.WhenAll(_databases.Select(one=>one.DisposeAsync().AsTask()))",
        "NodeMessenger.Transmitting.cs: ending",
        "TestWaits.cs: advance()",
        "WorkersPage.cs: Task.WhenAll(asking)",
        // It has completed.
        "Extension.cs: ended.GetAwaiter().GetResult()",
        "ReadinessCheck.cs: run",
        "SwimTestCluster.cs: task",
        "TestTime.cs: Task.CompletedTask",
        // A background operation holds up neither its extension nor the member.
        "Extension.cs: operation()",
        "TestWaits.cs: wait.Task",
        // No run begins beside one that does not end. That is logged, and the host does not wait for it.
        "JobLock.cs: Handle.DisposeAsync()",
        "GroupWorkers.cs: work",
        "JobWork.cs: work",
        "ApplicationCode.cs: work()",
        "ApplicationCode.cs: work(scope.ServiceProvider)",
        // A further thread starts whenever none is free.
        "GroupWorkers.cs: threads",
        "JobWork.cs: threads",
        "KeyReader.cs: threads",
    ];

    [Fact]
    public void Every_number_duration_choice_and_text_among_the_options_has_a_value_that_is_refused() =>
        Assert.Equal(
            Unchecked,
            (
                from project in Project.Production
                from type in project.Assembly.ExportedTypes
                where
                    type.Name.EndsWith("Options", StringComparison.Ordinal)
                    && project.File.EndsWith(".csproj", StringComparison.Ordinal)
                from option in type.GetProperties()
                from value in Absurd(Nullable.GetUnderlyingType(option.PropertyType) ?? option.PropertyType)
                where option.CanWrite && !IsRefused(option, value)
                select $"{type.Name}.{option.Name}"
            ).Order(StringComparer.Ordinal)
        );

    /// <summary>A wait is bounded by a token or a time, or is a call of a method whose own waits are looked at.</summary>
    [Fact]
    public void Every_wait_of_a_running_member_has_a_bound()
    {
        var nodes = RepositoryTexts
            .All.Where(file =>
                Regex.IsMatch(
                    file,
                    @"^(extensions/)?Swim\.(Caching|Host|Partitioning|ServiceDiscovery)/.*\.cs$"
                )
            )
            .SelectMany(file =>
                CSharpSyntaxTree.ParseText(RepositoryFiles.Read(file), path: file).GetRoot().DescendantNodes()
            )
            .ToList();
        var own = nodes
            .Select(node =>
                (node as MethodDeclarationSyntax)?.Identifier
                ?? (node as LocalFunctionStatementSyntax)?.Identifier
            )
            .Select(name => name?.Text)
            .ToHashSet();

        var unbounded =
            from node in nodes
            let wait = Waited(node)
            where
                wait is not null
                && !Regex.IsMatch(wait, @"[tT]oken\b(?!\.None)|\bstop\b|WaitAsync\(|Delay\(|CancelAsync")
            where !own.Contains(Regex.Match(wait, @"(\w+)\(").Groups[1].Value)
            select $"{Path.GetFileName(node.SyntaxTree.FilePath)}: {wait}";

        Offenders.AssertNone(unbounded.Except(Unbounded));
    }

    private static string? Waited(SyntaxNode node) =>
        node switch
        {
            AwaitExpressionSyntax { Expression: var task } => Regex.Replace(
                $"{task}",
                @"\s|\.ConfigureAwait\([\w.\s]+\)",
                ""
            ),
            InvocationExpressionSyntax
                when Regex.IsMatch(
                    $"{node}",
                    @"\.(Wait|WaitOne|Join|GetResult)\(\)$|^Monitor\.Wait\(\w+\)$"
                ) => $"{node}",
            _ => null,
        };

    private static object[] Absurd(Type type) =>
        type.IsEnum ? [Enum.ToObject(type, 99)]
        : type == typeof(TimeSpan) ? [TimeSpan.FromDays(-1), TimeSpan.FromDays(60)]
        : Array.FindAll<object>([-1, -1L, -1m, -1d, ""], type.IsInstanceOfType);

    private static bool IsRefused(PropertyInfo option, object value)
    {
        const BindingFlags Any = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;
        var type = option.DeclaringType!;
        var options = Activator.CreateInstance(type);
        type.GetProperty("BindEndPoint")?.SetValue(options, new IPEndPoint(IPAddress.Any, 0));
        var check = type.GetMethod("Validate", Any) ?? type.GetMethod("Checked", Any);
        Check();
        var refusal = Record.Exception(() => option.SetValue(options, value)) ?? Record.Exception(Check);
        return refusal?.InnerException is ArgumentException || HasProblems(options);

        void Check() => check?.Invoke(options, check.IsStatic ? [options] : []);
    }

    /// <summary>Whether these are the options of a service, whose problems are collected instead of thrown.</summary>
    private static bool HasProblems(object? options)
    {
        if (options?.GetType() is not { Name: "SwimOptions" } type)
        {
            return false;
        }

        var settings = type.Assembly.GetType("Swim.Host.MemberSettings")!;
        var problems = settings
            .GetProperty("Problems")!
            .GetValue(Activator.CreateInstance(settings, options, null, false, false, false));
        return $"{problems}".Length > 0;
    }
}
