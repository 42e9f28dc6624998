using Microsoft.Extensions.Logging.Abstractions;

namespace Swim.Aspire.Tests;

/// <summary>The file of seeds follows what the orchestrator says of the processes of members.</summary>
public sealed class SeedsWriterTests : IDisposable
{
    private readonly SwimClusterResource _cluster = new("shop");
    private readonly ExecutableResource _member = new("catalog", "dotnet", ".");
    private readonly SeedsWriter _writer;

    public SeedsWriterTests()
    {
        _member.Annotations.Add(new SwimMemberAnnotation(_cluster));
        _writer = new SeedsWriter(_cluster, NullLogger.Instance);
    }

    public void Dispose() => _cluster.DeleteSeeds();

    [Fact]
    public async Task The_file_has_the_address_of_each_replica_that_runs()
    {
        Assert.False(Take(_member, "catalog-1", KnownResourceStates.Starting, 5001));
        Assert.True(Take(_member, "catalog-1", KnownResourceStates.Running, 5001));
        Assert.True(Take(_member, "catalog-2", KnownResourceStates.Running, 5002));
        Assert.False(Take(_member, "catalog-2", KnownResourceStates.Running, 5002));
        Assert.Equal(["127.0.0.1:5001", "127.0.0.1:5002"], await WriteAsync());

        Assert.True(Take(_member, "catalog-1", KnownResourceStates.Finished, 5001));
        Assert.Equal(["127.0.0.1:5002"], await WriteAsync());
    }

    [Fact]
    public async Task No_other_user_can_enter_the_folder_of_the_file()
    {
        await WriteAsync();

        // On Windows, the temporary folder belongs to the user.
        Assert.True(
            OperatingSystem.IsWindows()
                || File.GetUnixFileMode(Path.GetDirectoryName(_cluster.SeedsFile)!)
                    == (UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute)
        );
    }

    [Fact]
    public async Task A_write_that_fails_is_tried_again()
    {
        var obstacle = Directory.CreateDirectory(_cluster.SeedsFile + ".next");
        Assert.True(Take(_member, "catalog-1", KnownResourceStates.Running, 5001));

        var writing = WriteAsync();
        Assert.False(writing.IsCompleted);
        obstacle.Delete();

        Assert.Equal(["127.0.0.1:5001"], await writing);
    }

    [Fact]
    public void Other_resources_and_the_members_of_other_clusters_are_passed_over()
    {
        var stranger = new ExecutableResource("stranger", "dotnet", ".");
        Assert.False(Take(stranger, "stranger-1", KnownResourceStates.Running, 5003));

        stranger.Annotations.Add(new SwimMemberAnnotation(new SwimClusterResource("other")));
        Assert.False(Take(stranger, "stranger-1", KnownResourceStates.Running, 5003));
    }

    private async Task<string[]> WriteAsync()
    {
        await _writer.WriteAsync(Deadline.Token).Within("the file is written");
        return await File.ReadAllLinesAsync(_cluster.SeedsFile, Deadline.Token);
    }

    private bool Take(IResource resource, string process, string state, int port) =>
        _writer.Take(
            new ResourceEvent(
                resource,
                process,
                new CustomResourceSnapshot
                {
                    ResourceType = "Executable",
                    Properties = [],
                    State = state,
                    EnvironmentVariables = [new(SeedsWriter.AddressVariable, $"127.0.0.1:{port}", true)],
                }
            )
        );
}
