using System.Collections;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.AspNetCore;

/// <summary>
/// Writes the views, and reads them for the tool: names in camelCase, made at compile time, so that trimming and AOT keep them.
/// The tool also reads the views of the previous release, so a new field needs a default value for one release.
/// </summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(IReadOnlyList<MemberView>))]
[JsonSerializable(typeof(IReadOnlyList<EventView>))]
[JsonSerializable(typeof(IReadOnlyList<ProbeView>))]
[JsonSerializable(typeof(IReadOnlyList<MessageView>))]
[JsonSerializable(typeof(IReadOnlyList<CounterView>))]
[JsonSerializable(typeof(StatusView))]
[JsonSerializable(typeof(SnapshotView))]
[JsonSerializable(typeof(UpdateView))]
[JsonSerializable(typeof(IReadOnlyList<AnswerView>))]
[JsonSerializable(typeof(KeysView))]
[JsonSerializable(typeof(BeliefsView))]
[JsonSerializable(typeof(WhyView))]
[JsonSerializable(typeof(DoctorView))]
[JsonSerializable(typeof(KeyStepView))]
[JsonSerializable(typeof(TagChangeView))]
[JsonSerializable(typeof(TagsView))]
[JsonSerializable(typeof(JoinedView))]
[JsonSerializable(typeof(RemovedView))]
[JsonSerializable(typeof(PublishedView))]
[JsonSerializable(typeof(LeftView))]
[JsonSerializable(typeof(ErrorView))]
internal sealed partial class DashboardJson : JsonSerializerContext
{
    private static JsonSerializerOptions Strict =>
        field ??= new(Default.Options)
        {
            RespectNullableAnnotations = true,
            RespectRequiredConstructorParameters = true,
            TypeInfoResolver = Default.WithAddedModifier(RefuseNullItems),
        };

    /// <summary>Reads a view and skips unknown fields. Other JSON throws a <see cref="JsonException"/>.</summary>
    public static T Read<T>(JsonElement json) =>
        json.Deserialize(Strict.GetTypeInfo<T>()) ?? throw new JsonException("The answer is null.");

    /// <summary>Reads a message of the stream; a snapshot as the update for a reader that knows nothing.</summary>
    public static UpdateView ReadMessage(string name, JsonElement json) =>
        name == "snapshot" && Read<SnapshotView>(json) is var all
            ? new(all.Time, all.Status, all.Members, [], all.Events, all.Probes, all.Messages, all.Counters)
            : Read<UpdateView>(json);

    // The serializer checks fields for null, but not the items of lists. No list that the tool reads has any.
    private static void RefuseNullItems(JsonTypeInfo type)
    {
        if (type.Kind == JsonTypeInfoKind.Enumerable)
        {
            type.OnDeserialized = list =>
            {
                if (((IList)list).Contains(null))
                {
                    throw new JsonException("An item of a list is null.");
                }
            };
        }
    }
}
