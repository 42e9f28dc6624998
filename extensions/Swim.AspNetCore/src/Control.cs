using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>What a dashboard can make its member do, if its host allows that.</summary>
internal static class Control
{
    // A query blocks a connection for as long.
    private const int MaxSeconds = 60;

    /// <summary>Runs a handler, and answers what went wrong.</summary>
    public static async Task HandleAsync(
        HttpContext context,
        ISwimCluster cluster,
        Func<HttpContext, ISwimCluster, Task> handle
    )
    {
        int status;
        string error;

        try
        {
            await handle(context, cluster).ConfigureAwait(false);
            return;
        }
        catch (ObjectDisposedException)
        {
            (status, error) = (StatusCodes.Status503ServiceUnavailable, Answer.Ended);
        }
        catch (Exception exception)
            when (exception is SwimException or InvalidOperationException or NotSupportedException)
        {
            (status, error) = (StatusCodes.Status409Conflict, exception.Message);
        }
        catch (ArgumentException exception)
        {
            // Without the name of the parameter that .NET appends.
            var sentence = exception.Message.Split(" (Parameter '")[0];
            (status, error) = (StatusCodes.Status400BadRequest, sentence);
        }

        await Answer.ErrorAsync(context, status, error).ConfigureAwait(false);
    }

    public static async Task LeaveAsync(HttpContext context, ISwimCluster cluster)
    {
        var identity = cluster.Identity;
        var name = cluster.Snapshot.GetMetadata(identity).Name;
        await cluster.LeaveAsync(context.RequestAborted).ConfigureAwait(false);
        await Answer
            .JsonAsync(
                context,
                StatusCodes.Status200OK,
                new LeftView(identity.ToString(), name),
                DashboardJson.Default.LeftView
            )
            .ConfigureAwait(false);
    }

    /// <summary>Publishes an event: its name is in the query string, its payload is the body.</summary>
    public static async Task PublishAsync(HttpContext context, ISwimCluster cluster)
    {
        var name = context.Request.Query["name"].ToString();
        var payload = await ReadBodyAsync(context).ConfigureAwait(false);
        RefuseIfStuck(cluster);
        await cluster.PublishAsync(name, payload, context.RequestAborted).ConfigureAwait(false);
        await Answer
            .JsonAsync(
                context,
                StatusCodes.Status200OK,
                new PublishedView(name),
                DashboardJson.Default.PublishedView
            )
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Asks the members: the name, the seconds to wait, names of members and tags are in the query string, the payload is the
    /// body. Answers when the query ends.
    /// </summary>
    public static async Task QueryAsync(HttpContext context, ISwimCluster cluster)
    {
        var query = context.Request.Query;
        var payload = await ReadBodyAsync(context).ConfigureAwait(false);
        var filter = new MemberFilter
        {
            Names = [.. query["member"].OfType<string>()],
            Tags = query["tag"].OfType<string>().Select(Tag).ToDictionary(),
        };
        var answers = new List<AnswerView>();
        RefuseIfStuck(cluster);

        await foreach (
            var answer in cluster
                .QueryAsync(
                    query["name"].ToString(),
                    payload,
                    Timeout(query["seconds"].ToString()),
                    filter,
                    context.RequestAborted
                )
                .ConfigureAwait(false)
        )
        {
            answers.Add(
                new AnswerView(
                    answer.Member.ToString(),
                    cluster.GetMetadata(answer.Member).Name,
                    answer.Elapsed.TotalMilliseconds,
                    answer.Payload.ToArray(),
                    Utf8.IsValid(answer.Payload.Span) ? Encoding.UTF8.GetString(answer.Payload.Span) : null
                )
            );
        }

        await Answer
            .JsonAsync(
                context,
                StatusCodes.Status200OK,
                answers,
                DashboardJson.Default.IReadOnlyListAnswerView
            )
            .ConfigureAwait(false);
    }

    private static KeyValuePair<string, string> Tag(string text) =>
        text.IndexOf('=', StringComparison.Ordinal) is > 0 and var at
            ? KeyValuePair.Create(text[..at], text[(at + 1)..])
            : throw new ArgumentException($"'{text}' is not KEY=VALUE.", nameof(text));

    /// <summary>Reads the parameter <c>seconds</c>; null if it is not given.</summary>
    public static TimeSpan? Timeout(string text)
    {
        if (text.Length == 0)
        {
            return null;
        }

        return
            double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var seconds)
            && seconds is > 0 and <= MaxSeconds
            ? TimeSpan.FromSeconds(seconds)
            : throw new ArgumentException(
                $"seconds must be more than 0 and at most {MaxSeconds}, not '{text}'.",
                nameof(text)
            );
    }

    /// <summary>The body, which is the payload of an event or query, or a change of tags.</summary>
    public static async Task<ReadOnlyMemory<byte>> ReadBodyAsync(HttpContext context)
    {
        var buffer = new byte[SharedItem.MaxLength + 1];
        var length = await context
            .Request.Body.ReadAtLeastAsync(
                buffer,
                buffer.Length,
                throwOnEndOfStream: false,
                context.RequestAborted
            )
            .ConfigureAwait(false);
        return length <= SharedItem.MaxLength
            ? buffer.AsMemory(0, length)
            // The rest of it is not read.
            : throw new ArgumentException($"payload must have at most {SharedItem.MaxLength} bytes");
    }

    /// <summary>An operator learns at once what keeps the member waiting, and not after the two minutes of a call (R17.13).</summary>
    private static void RefuseIfStuck(ISwimCluster cluster)
    {
        if (cluster.FindContext()?.View.Permit is { MayServe: false, Obstacle: { } obstacle })
        {
            throw new InvalidOperationException($"This member is not admitted to a cluster. {obstacle}");
        }
    }
}
