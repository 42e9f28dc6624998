using Swim.Host;
using Swim.Partitioning;

namespace Swim.Released.Mixed;

/// <content>A query that only this member handles, and a drain that moves this member's keys.</content>
internal sealed partial class ShopService
{
    private void AddQueriesAndDraining(ISwimBuilder swim)
    {
        swim.AddQueryHandler($"stock-of-{Name}", (_, _) => Name);
        _commands["query"] = async words =>
        {
            var result = await Cluster.CollectAnswersAsync(words[0]);
            return result
                .Answers.Select(answer => answer.Text)
                .Concat(result.Unanswered.Select(member => $"{NameOf(member)} is silent"));
        };

        Answer("owners", _ => Get<IOwnership>().Current.Members.Select(member => NameOf(member)));
        Do("draining", async words =>
            await Cluster.ChangeTagsAsync(
                new Dictionary<string, string> { [MemberMetadata.DrainingTag] = words[0] },
                []
            )
        );
    }
}
