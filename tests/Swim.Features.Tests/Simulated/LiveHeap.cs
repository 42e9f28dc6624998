using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swim.Features.Tests;

/// <summary>
/// Estimates the bytes that one member keeps alive. The collector cannot tell that, because all members of the virtual cluster share a heap. So this
/// follows the references from the member, and stops at the objects of the tests, through which it would reach the other members.
/// </summary>
internal sealed class LiveHeap
{
    private const int HeaderBytes = 16;
    private const BindingFlags OwnFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly HashSet<object> _seen = new(ReferenceEqualityComparer.Instance);
    private readonly Stack<(object Value, string Holder)> _open = [];

    private LiveHeap() { }

    /// <summary>The bytes, by the nearest field of one of Swim's classes that holds them.</summary>
    public Dictionary<string, long> BytesByHolder { get; } = [];

    public long Bytes => BytesByHolder.Values.Sum();

    public static LiveHeap Of(params object[] roots)
    {
        var heap = new LiveHeap();
        Array.ForEach(roots, root => heap.Follow(root, root.GetType(), "roots"));

        while (heap._open.TryPop(out var next))
        {
            heap.BytesByHolder[next.Holder] =
                heap.BytesByHolder.GetValueOrDefault(next.Holder) + heap.Visit(next.Value, next.Holder);
        }

        return heap;
    }

    /// <summary>A running job has the execution context of the test, which leads to the runner and so to all tests that run at that moment.</summary>
    private static bool IsOutside(object value) =>
        value is MemberInfo or Assembly or Thread or ITestContext
        || value.GetType().Assembly == typeof(LiveHeap).Assembly
        || value.GetType().Assembly == typeof(VirtualCluster).Assembly;

    private static int SizeOf(Type type) =>
        type.IsValueType ? RuntimeHelpers.SizeOf(type.TypeHandle) : IntPtr.Size;

    /// <summary>Returns the size of the object itself.</summary>
    private long Visit(object value, string holder)
    {
        switch (value)
        {
            case string text:
                return HeaderBytes + (2L * text.Length);
            case Array array:
                var element = array.GetType().GetElementType()!;

                foreach (var item in element.IsPrimitive ? Array.Empty<object>() : array)
                {
                    Follow(item, element, holder);
                }

                return HeaderBytes + (array.LongLength * SizeOf(element));
            default:
                return HeaderBytes + FollowFields(value, holder);
        }
    }

    /// <summary>Returns the size of the fields.</summary>
    private int FollowFields(object value, string holder)
    {
        var size = 0;

        for (var type = value.GetType(); type is not null; type = type.BaseType)
        {
            var isOwn =
                type is { IsClass: true, IsGenericType: false }
                && type.Namespace?.StartsWith("Swim", StringComparison.Ordinal) == true;

            foreach (var field in type.GetFields(OwnFields))
            {
                size += SizeOf(field.FieldType);
                Follow(field.GetValue(value), field.FieldType, isOwn ? $"{type.Name}.{field.Name}" : holder);
            }
        }

        return size;
    }

    private void Follow(object? value, Type declared, string holder)
    {
        if (value is null || declared.IsPrimitive || declared.IsPointer || IsOutside(value))
        {
            return;
        }

        if (declared.IsValueType)
        {
            FollowFields(value, holder);
        }
        else if (_seen.Add(value))
        {
            _open.Push((value, holder));
        }
    }
}
