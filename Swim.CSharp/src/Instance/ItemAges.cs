namespace Swim;

/// <summary>Gives a host access to the age of an event (R17.11), which otherwise only the core and the codec can read.</summary>
internal static class ItemAges
{
    /// <summary>Returns a copy of an item with the age of another, so that the pieces of an event carry its age.</summary>
    public static SharedItem<TIdentity> WithAgeOf<TIdentity>(
        this SharedItem<TIdentity> item,
        SharedItem<TIdentity> other
    ) => item.WithAge(other.Age);

    /// <summary>Returns the age that an event has at the given uptime of this member.</summary>
    public static TimeSpan AgeAt<TIdentity>(this SharedItem<TIdentity> item, TimeSpan uptime) =>
        TimeSpan.FromMilliseconds(item.Age?.At((long)uptime.TotalMilliseconds) ?? 0);

    public static SharedItem<TIdentity> WithoutAge<TIdentity>(this SharedItem<TIdentity> item) =>
        item.Carrying(age: false);
}
