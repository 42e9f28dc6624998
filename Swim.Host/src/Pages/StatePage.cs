using System.Text;
using System.Text.Json.Nodes;
using System.Text.Unicode;

namespace Swim.Host;

/// <summary>The page of the shared state: keys, sizes and expiry. Only a reader with the right to control the dashboard gets the values.</summary>
internal sealed class StatePage(SwimNode? node) : IDashboardPage
{
    private const int MaxValueBytes = 1024;

    private static readonly PageColumn[] Columns =
    [
        new("key", "Key"),
        new("bytes", "Size", PageColumnKind.Bytes),
        new("expiresAt", "Expires", PageColumnKind.Time),
        new("value", "Value", PageColumnKind.Detail),
    ];

    public string Name => "state";

    public async ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
    {
        var states = request.Snapshot.States.ToList();

        if (states.Count == 0)
        {
            return null;
        }

        var chosen = states
            .Where(state => state.Key.Contains(request.LookUp ?? "", StringComparison.OrdinalIgnoreCase))
            .ToList();
        var remaining = node is null
            ? []
            : await node.ReadLifetimesAsync(cancellationToken).ConfigureAwait(false);

        // Only the rows that the page shows are built, because the state may have thirty times as many keys.
        var shown = chosen
            .OrderBy(state => state.Key, StringComparer.Ordinal)
            .Take(PageDocument.MaxRows)
            .ToList();
        var rows = shown.ConvertAll(state =>
            RowOf(
                state,
                remaining.TryGetValue(state.Key, out var left) ? request.Now + left : null,
                request.MayControl
            )
        );
        var percent = (int)(100 * request.Snapshot.StateUtilization);

        return new PageContent(
            "State",
            [
                new("keys", "Keys", Columns, rows)
                {
                    EmptyText = "No key contains this text.",
                    Omitted = chosen.Count - rows.Count,
                },
            ]
        )
        {
            Summary =
                $"The shared state has {PageDocument.Counted(states.Count, "key")}, and is {percent}% full.",
            LookUpLabel = "Part of a key",
            RevealLabel = "Show values",
        };
    }

    private static JsonObject RowOf(
        SharedItem<NodeIdentity> state,
        DateTimeOffset? expiresAt,
        bool showsValue
    )
    {
        var row = new JsonObject
        {
            ["key"] = state.Key,
            ["bytes"] = state.Length,
            ["expiresAt"] = expiresAt,
        };

        if (showsValue)
        {
            var value = state.Content.Span;
            var shown = value[..Math.Min(value.Length, MaxValueBytes)];
            var isText = Utf8.IsValid(value);
            row["value"] = isText ? Encoding.UTF8.GetString(shown) : $"0x{Convert.ToHexStringLower(shown)}";
            row["isText"] = isText;
            row["isCut"] = shown.Length < value.Length;
        }

        return row;
    }
}
