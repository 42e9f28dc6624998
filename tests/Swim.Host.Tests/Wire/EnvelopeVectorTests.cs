using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;

namespace Swim.Host.Tests;

/// <summary>The examples of <c>spec/vectors/envelopes.json</c>, for other implementations (R18).</summary>
public sealed class EnvelopeVectorTests
{
    private static readonly string FilePath = RepositoryFiles.PathOf("spec", "vectors", "envelopes.json");

    public static TheoryData<string> Names => [.. Read().Select(vector => vector.Name)];

    private sealed record Vector(
        string Name,
        string Cluster,
        string? Key,
        string? KeyId,
        byte Kind,
        ulong Session,
        uint Number,
        string Content,
        string Envelope
    );

    [Fact]
    public void The_tag_of_the_default_name_is_written_down_as_it_is_computed()
    {
        var options = new SwimNodeOptions { BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0) };
        var name = options.ClusterName;
        var computed = SHA256.HashData(Encoding.UTF8.GetBytes(name));
        Assert.Equal(BinaryPrimitives.ReadUInt32BigEndian(computed), Envelope.TagOf(name));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void An_envelope_has_exactly_these_bytes(string name)
    {
        var vector = Read().Single(vector => vector.Name == name);
        var content = Convert.FromHexString(vector.Content);
        var expected = Convert.FromHexString(vector.Envelope);

        if (vector.Key is null)
        {
            using var guard = new GuardedPeer(
                new Credentials([vector.Cluster], KeyState.Configured([]), SwimEncryption.Required),
                default,
                TimeProvider.System
            );
            Assert.Equal(expected, guard.Wrap(content));
            return;
        }

        var key = SwimKey.Parse(vector.Key);
        Assert.Equal(vector.KeyId, key.Id);
        using var cipher = new PacketCipher(key, vector.Cluster);
        var envelope = new byte[Envelope.Overhead + content.Length];
        cipher.Encrypt(vector.Kind, new PacketNumber(vector.Session, vector.Number), content, envelope);
        Assert.Equal(vector.Envelope, Convert.ToHexStringLower(envelope));

        var decrypted = new byte[content.Length];
        Assert.True(cipher.TryDecrypt(expected, decrypted));
        Assert.Equal(content, decrypted);
    }

    private static List<Vector> Read() =>
        JsonSerializer.Deserialize<List<Vector>>(File.ReadAllText(FilePath), JsonSerializerOptions.Web)!;
}
