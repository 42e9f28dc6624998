namespace Swim;

/// <summary>What a host does with the age of an event (R17.11), which only the core and the codec can read.</summary>
internal static class ItemAges
{
    /// <summary>Returns a copy of an item with the age of another, so that the pieces of an event carry its age.</summary>
    public static SharedItem<TIdentity> WithAgeOf<TIdentity>(
        this SharedItem<TIdentity> item,
        SharedItem<TIdentity> other
    ) => item.WithAge(other.Age);

    /// <summary>The age of an event when its member has been running for this time.</summary>
    public static TimeSpan AgeAt<TIdentity>(this SharedItem<TIdentity> item, TimeSpan uptime) =>
        TimeSpan.FromMilliseconds(item.Age?.At((long)uptime.TotalMilliseconds) ?? 0);

    public static SharedItem<TIdentity> WithoutAge<TIdentity>(this SharedItem<TIdentity> item) =>
        item.Carrying(age: false);
}
