using System.Reflection;

namespace Swim.Released.Behaviour;

/// <summary>Uses what only later releases have, by its name, because this program is also compiled against the first release.</summary>
internal static class LaterApi
{
    public static bool Has(string type) => Type.GetType(type) is not null;

    /// <summary>Calls the static method that has this name and as many parameters. Does nothing if its type is missing.</summary>
    public static void Call(string type, string method, params object[] arguments) =>
        Type.GetType(type)
            ?.GetMethods(BindingFlags.Public | BindingFlags.Static)
            .Single(one => one.Name == method && one.GetParameters().Length == arguments.Length)
            .Invoke(null, arguments);

    /// <summary>Returns a callback that sets a property of any options that have it.</summary>
    public static Action<object> Setting(string property, object value) =>
        options => options.GetType().GetProperty(property)?.SetValue(options, value);
}
