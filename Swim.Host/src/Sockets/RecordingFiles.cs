using System.Globalization;
using Swim.Recording;
using Swim.Recording.Format;

namespace Swim.Host;

/// <summary>
/// The files of a recording: the current one, and with a bound the previous one. Each has half of the bound. A thread of their own
/// writes them. It waits for the end of a shortage (R20.15), and any other fault ends the recording at its next step.
/// </summary>
internal sealed class RecordingFiles(SwimNodeOptions options)
{
    private const int MaxWaitingBytes = 16 << 20;

    // On a disk that is well, a step is in the file before its packets are sent.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(5);

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    private readonly OutputThread _output = new("Swim recording", MaxWaitingBytes);
    private readonly string _path = options.RecordingPath!;
    private Stream _file = Stream.Null;
    private volatile Exception? _fault;
    private volatile Exception? _shortage;
    private volatile bool _isEnding;

    /// <summary>Is called on the writing thread when a shortage begins to delay the recording, and when it has ended.</summary>
    public Action<Finding.Problem>? Delayed { get; init; }

    /// <exception cref="IOException">The file cannot be made; the message says what to do.</exception>
    public RecordingWriter<NodeIdentity> Open(RecordingOptions about)
    {
        var rotation = options.RecordingMaxBytes is { } bytes ? new RecordingRotation(bytes / 2, Next) : null;

        try
        {
            KeepEarlier();
            _file = options.CreateRecording(_path);
        }
        catch (Exception exception) when (TextFile.IsFault(exception))
        {
            throw new IOException(
                $"{exception.Message} Record to a file of its own, in a writable folder that exists.",
                exception
            );
        }

        return new RecordingWriter<NodeIdentity>(new Sink(this), NodeIdentityCodec.Instance, about, rotation);
    }

    /// <summary>Completes when all is written. A member that stops does not wait for the end of a shortage.</summary>
    public Task FlushAsync()
    {
        _isEnding = true;
        return _output.FlushAsync();
    }

    /// <summary>The recording of a process that crashed is the one that is wanted. Within a bound it becomes the previous file.</summary>
    private void KeepEarlier()
    {
        var isBounded = options.RecordingMaxBytes is not null;
        var kept = isBounded
            ? $"{_path}.1"
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{_path}.{File.GetLastWriteTimeUtc(_path):yyyyMMdd-HHmmss-fff}"
            );

        foreach (var path in new[] { _path, kept }.Where(File.Exists))
        {
            // Reading a pipe would wait, and /dev/null must not be renamed.
            if (new FileInfo(TextFile.Target(path)).Length == 0 && !IsRegularFile(path))
            {
                throw new IOException($"{path} exists, and is no plain file.");
            }

            // Not shared, so that it fails while another node records there.
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.None);
            var start = new byte[RecordingFormat.Magic.Length];

            if (!RecordingFormat.Magic.StartsWith(start.AsSpan(0, file.Read(start))))
            {
                throw new IOException($"{path} exists, and is no recording.");
            }
        }

        // A process that started on a full disk has recorded nothing, which must not replace the recording before it.
        if (isBounded && File.Exists(_path) && new FileInfo(TextFile.Target(_path)).Length == 0)
        {
            File.Delete(_path);
        }

        if (File.Exists(_path))
        {
            File.Move(_path, kept, overwrite: isBounded);
            Log.RecordingKept(options.CreateLogger(), kept);
        }
    }

    /// <summary>Opens the file for writing too, because opening a pipe only for reading would wait for a writer.</summary>
    private static bool IsRegularFile(string path)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        return file.Type == FileHandleType.RegularFile;
    }

    /// <summary>At any time the disk has no more than the bound, and what was just recorded is in one of the two files.</summary>
    private Sink Next()
    {
        Post(0, () => File.Move(_path, $"{_path}.1", overwrite: true));
        Post(0, () => _file = options.CreateRecording(_path));
        return new Sink(this);
    }

    private void Post(int bytes, Action write)
    {
        if (_fault is not null || !_output.TryPost(Write, bytes, Patience))
        {
            var cause = _fault ?? _shortage;
            throw new IOException(cause?.Message ?? "The disk is too slow.", cause);
        }

        void Write()
        {
            while (_fault is null && !TryWrite(write))
            {
                Thread.Sleep(RetryPause);
            }
        }
    }

    /// <summary>A file keeps its position when a write fails, so the next attempt replaces the part that was written.</summary>
    private bool TryWrite(Action write)
    {
        try
        {
            write();
            NoteShortage(null);
            return true;
        }
        catch (Exception exception) when (Shortage.IsOfHandlesOrDisk(exception) && !_isEnding)
        {
            NoteShortage(exception);
            return false;
        }
        catch (Exception exception)
        {
            _fault = exception;
            return true;
        }
    }

    private void NoteShortage(Exception? shortage)
    {
        if (shortage is null != _shortage is null)
        {
            _shortage = shortage;
            var text = shortage is null
                ? null
                : $"The recording waits in memory, and ends if that takes more than {MaxWaitingBytes >> 20} MiB. {shortage.Message}";
            Delayed?.Invoke(new Finding.Problem(SwimHintKind.NotSaved, "recording waits", text));
        }
    }

    private sealed class Sink(RecordingFiles files) : MemoryStream
    {
        public override void Write(ReadOnlySpan<byte> buffer)
        {
            var copy = buffer.ToArray();
            files.Post(copy.Length, () => files._file.Write(copy.AsSpan()));
        }

        public override void Write(byte[] buffer, int offset, int count) =>
            Write(buffer.AsSpan(offset, count));

        protected override void Dispose(bool disposing)
        {
            files._output.TryPost(() => files._file.Dispose(), size: 0);
            base.Dispose(disposing);
        }
    }
}
