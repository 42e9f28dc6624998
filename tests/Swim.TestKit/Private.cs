using System.Reflection;

namespace Swim.TestKit;

/// <summary>Reaches private fields, so that the product needs no hooks for its traces.</summary>
public static class Private
{
    public static T Read<T>(object owner, string name) => (T)FieldOf(owner, name).GetValue(owner)!;

    public static void Write(object owner, string name, object value) =>
        FieldOf(owner, name).SetValue(owner, value);

    private static FieldInfo FieldOf(object owner, string name) =>
        owner.GetType().GetField(name, BindingFlags.Instance | BindingFlags.NonPublic)
        ?? throw new MissingFieldException(owner.GetType().Name, name);
}
