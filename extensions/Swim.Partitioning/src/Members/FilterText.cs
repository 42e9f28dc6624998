using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Compares and hashes filters by their content.</summary>
internal static class FilterText
{
    /// <summary>A text that is equal for filters that choose the same members.</summary>
    public static string Of(MemberFilter filter)
    {
        var parts = filter.Names.Concat(filter.Tags.Select(tag => $"{tag.Key}={tag.Value}"));
        return string.Join('\0', parts.Order(StringComparer.Ordinal));
    }
}
