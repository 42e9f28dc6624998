using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Cronos;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// The schedule of a cluster job: a fixed interval, a cron expression, or <c>never</c>. A string and a
/// <see cref="TimeSpan"/> convert to it implicitly.
/// </summary>
[TypeConverter(typeof(FromText))]
public sealed class JobSchedule
{
    private const string NeverText = "never";

    private readonly CronExpression? _cron;
    private readonly TimeSpan _period;

    // The fields of an expression with H, whose times depend on the job; otherwise null.
    private readonly string[]? _hashedFields;

    private JobSchedule(CronExpression cron, string[]? hashedFields)
    {
        _cron = cron;
        _hashedFields = hashedFields;
    }

    private JobSchedule(TimeSpan period) => _period = period;

    /// <summary>Whether the job is never due, and so runs only on request.</summary>
    internal bool IsNever => _cron is null && _period == TimeSpan.Zero;

    private static JobSchedule Never { get; } = new(TimeSpan.Zero);

    /// <inheritdoc cref="Parse"/>
    [return: NotNullIfNotNull(nameof(text))]
    public static implicit operator JobSchedule?(string? text) => text is null ? null : Parse(text);

    /// <inheritdoc cref="Every"/>
    public static implicit operator JobSchedule(TimeSpan period) => Every(period);

    /// <summary>
    /// Creates a schedule with a fixed interval, aligned to whole multiples since 1970. For example, five
    /// minutes is due at 12:00, 12:05 and so on.
    /// </summary>
    /// <param name="period">The interval, from one second to 1,000 days.</param>
    /// <exception cref="ArgumentException">The period is out of bounds.</exception>
    public static JobSchedule Every(TimeSpan period)
    {
        Bounds.Require(
            period >= TimeSpan.FromSeconds(1) && period <= TimeSpan.FromDays(1000),
            nameof(ClusterJobOptions.Schedule),
            $"must be a period from a second to 1,000 days, but is {period}"
        );
        return new JobSchedule(period);
    }

    /// <summary>
    /// Parses a schedule: an interval such as <c>5m</c>, a cron expression such as <c>0 3 * * *</c> or
    /// <c>@daily</c>, or <c>never</c> for a job that runs only on request.
    /// </summary>
    /// <remarks>
    /// In a cron expression, <c>H</c> stands for a value that is chosen by the name of the job. A schedule that no job has
    /// yet uses a fixed one. A day that does not exist, such as 31 February, means <c>never</c>.
    /// </remarks>
    /// <param name="text">The text. A cron expression has five fields, six with the second first, or seven with the year <c>*</c> last.</param>
    /// <exception cref="FormatException">The text is no schedule, or its meaning differs between schedulers. The message says what to write.</exception>
    /// <exception cref="ArgumentException">The period is out of bounds.</exception>
    public static JobSchedule Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);

        if (text.AsSpan().Trim().Equals(NeverText, StringComparison.OrdinalIgnoreCase))
        {
            return Never;
        }

        // Without a unit, 03:00:00 and 0300 may mean three o'clock; and 1M a month.
        if (text.TrimEnd() is [.., not 'M' and >= 'A'] && DurationText.Read(text) is { } period)
        {
            return Every(period);
        }

        var fields = CronDialects.Read(
            text,
            text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
        );
        var advice =
            $"Schedule is '{text}'. Write a period such as 5m or 3h, a cron expression such as '0 3 * * *' for 03:00 each day, or 'never'.";

        if (fields is not ({ Length: 5 or 6 } or [['@', ..]]))
        {
            throw new FormatException(advice);
        }

        try
        {
            var isHashed = Array.Exists(fields, field => field is ['H' or 'h', ..]);
            var cron = isHashed
                ? ParseHashed(fields, job: "")
                : CronExpression.Parse(string.Join(' ', fields), FormatOf(fields));

            return cron.GetNextOccurrence(DateTime.UnixEpoch) is null
                ? Never
                : new JobSchedule(cron, isHashed ? fields : null);
        }
        catch (Exception exception) when (exception is CronFormatException or MissingSeedException)
        {
            throw new FormatException($"{advice} {exception.Message}", exception);
        }
    }

    /// <summary>Returns the first scheduled time after the given time, or <see cref="DateTimeOffset.MaxValue"/> if there is none.</summary>
    /// <param name="time">The time after which to search.</param>
    /// <param name="zone">The time zone. A period counts from midnight of its standard time.</param>
    public DateTimeOffset NextAfter(DateTimeOffset time, TimeZoneInfo zone)
    {
        ArgumentNullException.ThrowIfNull(zone);

        if (_period == TimeSpan.Zero)
        {
            return _cron?.GetNextOccurrence(time, zone) ?? DateTimeOffset.MaxValue;
        }

        var elapsed = time - DateTimeOffset.UnixEpoch + zone.BaseUtcOffset;
        return TimeZoneInfo.ConvertTime(time.AddTicks(_period.Ticks - (elapsed.Ticks % _period.Ticks)), zone);
    }

    /// <summary>Returns the schedule as text.</summary>
    public override string ToString() => IsNever ? NeverText : _cron?.ToString() ?? $"every {_period}";

    /// <summary>The schedule of a job, in which its name has chosen the value of each H.</summary>
    internal JobSchedule For(string job) =>
        _hashedFields is null ? this : new(ParseHashed(_hashedFields, job), _hashedFields);

    /// <summary>The schedule for a reader, with a period in its largest whole unit. <see cref="ToString"/> is stored, so it cannot change.</summary>
    internal string Describe() =>
        _period switch
        {
            { Ticks: 0 } => ToString(),
            { Ticks: var ticks } when ticks % TimeSpan.TicksPerDay == 0 =>
                $"every {ticks / TimeSpan.TicksPerDay}d",
            { Ticks: var ticks } when ticks % TimeSpan.TicksPerHour == 0 =>
                $"every {ticks / TimeSpan.TicksPerHour}h",
            { Ticks: var ticks } when ticks % TimeSpan.TicksPerMinute == 0 =>
                $"every {ticks / TimeSpan.TicksPerMinute}m",
            _ => string.Create(CultureInfo.InvariantCulture, $"every {_period.TotalSeconds}s"),
        };

    /// <summary>Returns the first scheduled time after the given time, or null if there is none.</summary>
    internal DateTimeOffset? FindNextAfter(DateTimeOffset time, TimeZoneInfo zone) =>
        NextAfter(time, zone) is var next && next < DateTimeOffset.MaxValue ? next : null;

    /// <summary>The last time at which the job is due, of those from a first one up to now.</summary>
    internal DateTimeOffset LatestFrom(DateTimeOffset first, DateTimeOffset now, TimeZoneInfo zone)
    {
        // A schedule can only be followed forward, and years of seconds are too many. So this halves the range in which the time lies.
        var latest = first;

        for (var end = now; NextAfter(latest, zone) <= now; )
        {
            var middle = latest + ((end - latest) / 2);

            if (NextAfter(middle, zone) is var next && next <= now)
            {
                latest = next;
            }
            else
            {
                end = middle;
            }
        }

        return latest;
    }

    private static CronFormat FormatOf(string[] fields) =>
        fields.Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard;

    /// <summary>
    /// Parses an expression with H, with a seed from the job's name that is the same in every process. Other expressions get no seed, because a seed also moves
    /// macros such as @daily.
    /// </summary>
    private static CronExpression ParseHashed(string[] fields, string job) =>
        CronExpression.Parse(
            string.Join(' ', fields),
            FormatOf(fields),
            (int)(NameHash.Of(job) & int.MaxValue)
        );

    /// <summary>
    /// Converts a text to a schedule. Without this converter, the configuration binder would skip the schedule, and the job would run at once.
    /// </summary>
    private sealed class FromText : TypeConverter
    {
        public override bool CanConvertFrom(ITypeDescriptorContext? context, Type sourceType) =>
            sourceType == typeof(string);

        public override object ConvertFrom(
            ITypeDescriptorContext? context,
            CultureInfo? culture,
            object value
        ) => Parse((string)value);
    }
}
