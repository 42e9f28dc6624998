using Swim.Recording;

namespace Swim.Host;

/// <summary>The files of a recording: the current one, and with a bound the previous one. Each has half of the bound.</summary>
internal static class RecordingFiles
{
    /// <exception cref="SwimStartException">The file cannot be made; the message says why.</exception>
    public static RecordingWriter<NodeIdentity> Open(SwimNodeOptions options, RecordingOptions about)
    {
        var (path, previous) = (options.RecordingPath!, $"{options.RecordingPath}.1");
        var rotation = options.RecordingMaxBytes is { } bytes ? new RecordingRotation(bytes / 2, Next) : null;
        Stream? file = null;

        if (rotation is not null && Path.Exists(previous))
        {
            throw new SwimStartException(
                $"Cannot record within a bound: {previous} exists already, and would be overwritten. Move it away, or choose another RecordingPath."
            );
        }

        try
        {
            file = options.CreateRecording(path);
            return new RecordingWriter<NodeIdentity>(file, NodeIdentityCodec.Instance, about, rotation);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The file is empty, and would prevent the next start.
            if (file is not null)
            {
                file.Dispose();
                File.Delete(path);
            }

            throw new SwimStartException(Explain(path, exception), exception);
        }

        // At any time the disk has no more than the bound, and what was just recorded is in one of the two.
        Stream Next()
        {
            File.Move(path, previous, overwrite: true);
            return options.CreateRecording(path);
        }
    }

    private static string Explain(string path, Exception exception) =>
        exception switch
        {
            DirectoryNotFoundException =>
                $"Cannot record to {path}: there is no such folder. Make it, or choose another RecordingPath.",
            UnauthorizedAccessException =>
                $"Cannot record to {path}: it is not permitted. Choose another RecordingPath.",
            _ when Path.Exists(path) =>
                $"Cannot record to {path}: the file exists already. Move it away, or choose another RecordingPath.",
            _ => $"Cannot record to {path}: {exception.Message}",
        };
}
