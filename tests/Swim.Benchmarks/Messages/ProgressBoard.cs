using System.IO.MemoryMappedFiles;

namespace Swim.Benchmarks.Messages;

/// <summary>
/// The count of the messages that each subscriber has read, in memory that the processes share. Redis has no back pressure, and drops a
/// subscriber that falls behind. With this board its publisher finds the highest rate without loss, and pays nothing for that.
/// </summary>
internal sealed class ProgressBoard : IDisposable
{
    // The bytes between two counts, so that each count has its own cache line.
    private const int Stride = 128;

    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _counts;
    private readonly int _members;

    /// <summary>Member 0 creates the file, which is deleted when that member closes it.</summary>
    public ProgressBoard(int port, Setup setup)
    {
        _members = setup.Members;
        var isOwner = setup.Index == 0;
        var stream = new FileStream(
            Path.Combine(Path.GetTempPath(), $"swim-benchmark-{port}"),
            isOwner ? FileMode.Create : FileMode.Open,
            FileAccess.ReadWrite,
            FileShare.ReadWrite | FileShare.Delete,
            bufferSize: 0,
            isOwner ? FileOptions.DeleteOnClose : FileOptions.None
        );
        _file = MemoryMappedFile.CreateFromFile(
            stream,
            mapName: null,
            _members * Stride,
            MemoryMappedFileAccess.ReadWrite,
            HandleInheritability.None,
            leaveOpen: false
        );
        _counts = _file.CreateViewAccessor();
    }

    public long Slowest =>
        Enumerable.Range(1, _members - 1).Min(member => _counts.ReadInt64(member * Stride));

    public void Write(int member, long count) => _counts.Write(member * Stride, count);

    public void Dispose()
    {
        _counts.Dispose();
        _file.Dispose();
    }
}
