namespace Swim.Host.Tests;

/// <summary>The edge cases of the bytes of queries, removals and metadata.</summary>
public sealed class ContentFormatTests
{
    private static readonly SharedItem<NodeIdentity> Removal = new(
        SharedItemKind.State,
        "key",
        At(1),
        version: 7,
        length: 0,
        content: default
    );

    [Fact]
    public void A_timeout_below_a_millisecond_is_rounded_up()
    {
        var query = new QueryFormat("ping", TimeSpan.FromTicks(1), MemberFilter.All, default);

        Assert.Equal(TimeSpan.FromMilliseconds(1), QueryFormat.Decode(query.Encode())?.Timeout);
    }

    [Fact]
    public void A_query_of_a_later_version_is_not_read()
    {
        var content = new QueryFormat("ping", TimeSpan.FromSeconds(1), MemberFilter.All, default)
            .Encode()
            .ToArray();
        content[0]++;

        Assert.Null(QueryFormat.Decode(content));
    }

    [Fact]
    public void The_first_removal_is_asked_about_even_if_it_does_not_fit() =>
        Assert.Single(RemovalsFormat.Fitting([Removal, Removal], room: 1));

    [Theory]
    [InlineData(7ul, 0)]
    [InlineData(8ul, 1)]
    public void A_removal_counts_only_if_it_is_older_than_the_question(ulong asked, int count)
    {
        var query = QueryFormat.Decode(RemovalsFormat.Encode(RemovalsFormat.Confirm, [Removal]))!;

        Assert.Equal(count, RemovalsFormat.Decode(query.Payload.Span, asked).Count);
    }

    [Theory]
    [InlineData((byte)'c', 2)]
    [InlineData((byte)'a', 0)]
    [InlineData(0xFF, 0)]
    public void Metadata_is_ignored_if_a_tag_occurs_twice_or_is_not_UTF8(byte secondKey, int tags)
    {
        var content = Encode(Metadata.Tags(("a", ""), ("b", "")));
        content[Array.IndexOf(content, (byte)'b')] = secondKey;

        Assert.Equal(tags, MetadataFormat.Decode(content).Tags.Count);
    }

    [Fact]
    public void Metadata_is_read_from_a_part_of_an_array()
    {
        byte[] packet = [0xFF, .. Encode(Metadata.Tags(("zone", "eu")))];

        Assert.Equal("eu", MetadataFormat.Decode(packet.AsMemory(1)).Tags.GetValueOrDefault("zone"));
    }

    [Fact]
    public void The_longest_tags_leave_room_for_a_public_key()
    {
        // The metadata takes 26 bytes beside the value of this tag.
        const int Room =
            SharedItem.MaxLength - KeyClaim.MaxSize - ISignatures.SignatureSize - MemberTraits.MaxSize - 26;
        var publicKey = new byte[ISignatures.SignatureSize];

        Assert.NotEmpty(Encode(Metadata.Tags(("k", new string('x', Room))), publicKey));
        Assert.Throws<ArgumentException>(() =>
            Encode(Metadata.Tags(("k", new string('x', Room + 1))), publicKey)
        );
    }

    [Theory]
    [InlineData(0x81, true)]
    [InlineData(0x80, false)]
    public void The_flags_of_a_later_release_do_not_change_the_known_one(byte flags, bool losesKeys)
    {
        var reader = new FieldReader([flags]);

        Assert.Equal(losesKeys, MemberTraits.Read(ref reader)?.LosesKeys);
    }

    [Theory]
    [InlineData("true", true)]
    [InlineData("false", false)]
    public void A_member_drains_only_if_its_tag_is_true(string value, bool isDraining) =>
        Assert.Equal(
            isDraining,
            MetadataFormat.Decode(Encode(Metadata.Tags(("draining", value)))).IsDraining
        );

    [Theory]
    [InlineData("eu", true)]
    [InlineData("us", false)]
    public void A_filter_needs_all_of_its_tags(string zone, bool matches)
    {
        var filter = new MemberFilter { Tags = Metadata.Tags(("role", "web"), ("zone", "eu")) };
        var metadata = MetadataFormat.Decode(Encode(Metadata.Tags(("role", "web"), ("zone", zone))));

        Assert.Equal(matches, filter.Matches(metadata));
    }

    private static byte[] Encode(Dictionary<string, string> tags, byte[]? publicKey = null) =>
        MetadataFormat.Encode(null, tags, Guid.Empty, KeyClaim.None, publicKey, nameof(tags)).ToArray();
}
