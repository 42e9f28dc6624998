namespace Swim.Host;

/// <summary>What a reader asks of a page.</summary>
/// <param name="LookUp">The text to look up; null for none.</param>
/// <param name="IsBrief">Whether a person reads the page, for whom it may shorten long lists. A script gets them whole.</param>
internal readonly record struct PageQuery(string? LookUp = null, bool IsBrief = false);
