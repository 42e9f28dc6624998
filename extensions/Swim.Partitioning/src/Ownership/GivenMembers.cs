namespace Swim.Partitioning;

/// <summary>Checks the members that an application gives to <see cref="OwnershipMap.Create"/>.</summary>
internal static class GivenMembers
{
    /// <summary>Returns the members that own keys, in their order.</summary>
    /// <exception cref="ArgumentException">The members cannot be in one map.</exception>
    public static ChosenMember[] Choose(IEnumerable<OwnershipMember> members, PlacementKey placeBy)
    {
        OwnershipMember[] given = [.. members];

        if (given.Select(FindProblem).FirstOrDefault(problem => problem is not null) is { } invalid)
        {
            throw new ArgumentException(invalid, nameof(members));
        }

        ChosenMember[] chosen =
        [
            .. given
                .Where(member => member.Weight > 0)
                .Select(member => new ChosenMember(
                    member.Identity,
                    member.Weight,
                    member.Zone,
                    placeBy == PlacementKey.Name ? member.Name : null
                ))
                .Order(),
        ];

        return FindConflict(chosen) is { } conflict
            ? throw new ArgumentException(conflict, nameof(members))
            : chosen;
    }

    private static string? FindProblem(OwnershipMember? member) =>
        member switch
        {
            null => "A member is null. Remove it from the list.",
            { Identity.Port: 0 } =>
                "A member has the default identity. Create its NodeIdentity from an endpoint.",
            { Weight: < 0 or > PlacedMember.MaxWeight } =>
                $"The Weight of {member.Identity.EndPoint} must be from 0 to {PlacedMember.MaxWeight}, but is {member.Weight}.",
            { Name: "" } =>
                $"The Name of {member.Identity.EndPoint} is empty. Use null for a member without a name.",
            { Zone: null } =>
                $"The Zone of {member.Identity.EndPoint} is null. Use \"\" for a member without a zone.",
            _ => null,
        };

    private static string? FindConflict(ChosenMember[] members)
    {
        if (members.Length > Placement.MaxMembers)
        {
            return $"A map can have at most {Placement.MaxMembers} members, but {members.Length} were given.";
        }

        if (FindDuplicate(members.Select(member => member.Identity.EndPoint)) is { } endPoint)
        {
            return $"Several members have the endpoint {endPoint}. Keep only the newest identity at each endpoint.";
        }

        return FindDuplicate(members.Select(member => member.Name).OfType<string>()) is { } name
            ? $"Several members have the name '{name}'. Keep only one of them, or set their Name to null to place them by endpoint."
            : null;
    }

    private static T? FindDuplicate<T>(IEnumerable<T> values)
        where T : class => values.CountBy(value => value).FirstOrDefault(count => count.Value > 1).Key;
}
