using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using System.Text.Json;
using Microsoft.FSharp.Core;
using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>R22.11: one call about all leases of two members.</summary>
/// <param name="Sequence">The number of the exchange. It follows the previous number without a gap only if the sender has received the previous reply.</param>
/// <param name="Withdrawn">The leases whose renewals the exchanges no longer repeat.</param>
internal sealed record Exchange(
    long Sequence,
    LeaseId[] Withdrawn,
    (LeaseId Lease, Request<NodeIdentity> Request)[] Requests
);

/// <summary>The reply to an <see cref="Exchange"/>.</summary>
/// <param name="IsRepeated">Whether the receiver has granted all repeated renewals again, except the lapsed ones.</param>
/// <param name="Lapsed">The leases whose renewals the receiver no longer grants by repetition.</param>
/// <param name="Replies">The reply to each request, or null if it has none.</param>
internal sealed record ExchangeReply(bool IsRepeated, LeaseId[] Lapsed, Reply<NodeIdentity>?[] Replies);

/// <summary>The bytes of the calls <c>swim:leases</c>, in section 17 of the wire format. The readers return null for malformed bytes.</summary>
internal static class ExchangeCodec
{
    public const int IdSize = 16;

    /// <summary>The most requests of one exchange. It bounds the time for which an exchange keeps other work waiting.</summary>
    public const int MaxRequests = 256;

    /// <summary>The most members of a list, which names voters of two electorates and members that may become voters.</summary>
    public const int MaxMembers = 256;

    private const byte ExchangeKind = 1;
    private const byte ListKind = 2;
    private const int UsualSize = 16;

    // The report of a job has a few hundred bytes. A larger one is left out, so that it cannot spoil the exchange of other leases.
    private const int MaxProgressSize = 4096;

    public static ReadOnlyMemory<byte> ListRequest { get; } = new[] { ListKind };

    public static void Write(Span<byte> bytes, LeaseId lease)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, lease.Family);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[sizeof(ulong)..], lease.Kind);
    }

    public static byte[] WriteList(IReadOnlyCollection<LeaseId> leases) =>
        Encode(writer => writer.Write(leases));

    public static HashSet<LeaseId>? ReadList(ReadOnlyMemory<byte> bytes) =>
        Decode(bytes, reader => reader.ReadIds().ToHashSet());

    public static byte[] Write(Exchange exchange) =>
        Encode(writer =>
        {
            writer.Write(ExchangeKind);
            writer.Write7BitEncodedInt64(exchange.Sequence);
            writer.Write(exchange.Withdrawn);
            writer.Write7BitEncodedInt(exchange.Requests.Length);

            foreach (var (lease, request) in exchange.Requests)
            {
                writer.Write(lease);
                writer.Write(request);
            }
        });

    public static Exchange? ReadExchange(ReadOnlyMemory<byte> bytes) =>
        Decode(bytes, reader =>
            reader.ReadByte() != ExchangeKind
                ? null
                : new Exchange(
                    reader.Read7BitEncodedInt64(),
                    reader.ReadIds(),
                    reader.ReadAll(MaxRequests, () => (reader.ReadId(), reader.ReadRequest()))
                )
        );

    public static byte[] Write(ExchangeReply reply) =>
        Encode(writer =>
        {
            writer.Write(reply.IsRepeated);
            writer.Write(reply.Lapsed);
            writer.Write7BitEncodedInt(reply.Replies.Length);

            foreach (var one in reply.Replies)
            {
                if (writer.WritePresence(one))
                {
                    writer.Write(one);
                }
            }
        });

    public static ExchangeReply? ReadReply(ReadOnlyMemory<byte> bytes) =>
        Decode(bytes, reader => new ExchangeReply(
            reader.ReadBoolean(),
            reader.ReadIds(),
            reader.ReadAll(MaxRequests, () => reader.ReadBoolean() ? reader.ReadReply() : null)
        ));

    private static byte[] Encode(Action<Writer> write)
    {
        using var stream = new MemoryStream(UsualSize);
        using var writer = new Writer(stream);
        write(writer);
        return stream.ToArray();
    }

    /// <summary>Decodes a message, or returns null if it is malformed. Bytes after the end are ignored, so that a later release can append fields.</summary>
    private static T? Decode<T>(ReadOnlyMemory<byte> bytes, Func<Reader, T?> read)
        where T : class
    {
        var segment = MemoryMarshal.TryGetArray(bytes, out var own) ? own : bytes.ToArray();
        using var reader = new Reader(new MemoryStream(segment.Array!, segment.Offset, segment.Count));

        try
        {
            return read(reader);
        }
        catch (Exception exception) when (exception is EndOfStreamException or FormatException)
        {
            return null;
        }
    }

    private sealed class Writer(Stream stream) : BinaryWriter(stream)
    {
        private Dictionary<NodeIdentity, int> Indexes => field ??= [];

        public void Write(LeaseId lease)
        {
            Write(lease.Family);
            Write(lease.Kind);
        }

        public void Write(IReadOnlyCollection<LeaseId> leases)
        {
            Write7BitEncodedInt(leases.Count);

            foreach (var lease in leases)
            {
                Write(lease);
            }
        }

        public void Write(Request<NodeIdentity> request)
        {
            Write((byte)request.Kind);
            Write7BitEncodedInt64(request.Number);
            Write7BitEncodedInt64(request.PromiseTime);
            Write(request.News);
            WriteOptional(request.Successor);
            Write7BitEncodedInt64(request.Released);
        }

        public void Write(Reply<NodeIdentity> reply)
        {
            Write(reply.IsGranted);
            Write7BitEncodedInt64(reply.HighestNumber);
            WriteOptional(reply.SinceHolder);
            Write(reply.IsRunning);
            Write(reply.News);
        }

        /// <summary>Writes and returns whether an optional field has a value.</summary>
        public bool WritePresence([NotNullWhen(true)] object? value)
        {
            Write(value is not null);
            return value is not null;
        }

        private void WriteOptional(FSharpOption<long>? number)
        {
            if (WritePresence(number))
            {
                Write7BitEncodedInt64(number.Value);
            }
        }

        private void WriteOptional(FSharpOption<NodeIdentity>? identity)
        {
            if (WritePresence(identity))
            {
                Write(identity.Value);
            }
        }

        private void Write(News<NodeIdentity> news)
        {
            if (WritePresence(news.Electorate))
            {
                Write(news.Electorate.Value);
            }

            Write(news.Left);
            Write(news.Ended);
            var json = news.Progress?.Value is JobProgress progress
                ? JsonSerializer.SerializeToUtf8Bytes(progress, LeaseJson.Default.JobProgress)
                : [];
            var size = json.Length <= MaxProgressSize ? json.Length : 0;
            Write7BitEncodedInt(size);
            Write(json, 0, size);
            Write(news.IsStopping);
        }

        private void Write(LeaseElectorate<NodeIdentity> electorate)
        {
            Write7BitEncodedInt64(electorate.Number);
            Write7BitEncodedInt(electorate.Change);
            Write(electorate.Voters);

            if (WritePresence(electorate.Previous))
            {
                Write(electorate.Previous.Value);
            }
        }

        private void Write(LeaseVoters<NodeIdentity> voters)
        {
            Write(voters.Members);
            WriteOptional(voters.Tiebreaker);
            WriteOptional(voters.WitnessVote);
        }

        /// <summary>Writes an identity in full the first time in a message, and as an index afterwards.</summary>
        private void Write(NodeIdentity identity)
        {
            if (Indexes.TryGetValue(identity, out var index))
            {
                Write7BitEncodedInt(index);
                return;
            }

            Write7BitEncodedInt(Indexes.Count);
            Write(identity.ToString());
            Indexes.Add(identity, Indexes.Count);
        }

        private void Write(NodeIdentity[] members)
        {
            Write7BitEncodedInt(members.Length);

            foreach (var member in members)
            {
                Write(member);
            }
        }
    }

    private sealed class Reader(Stream stream) : BinaryReader(stream)
    {
        // How many member lists are kept for reuse. The leases of one holder mostly have the same voters, and a joint electorate has two lists.
        private const int RememberedLists = 4;

        // The exchanges of an idle member name no member, so these collections are created on demand.
        private List<NodeIdentity> Identities => field ??= [];
        private List<NodeIdentity> Members => field ??= [];
        private Queue<NodeIdentity[]> Lists => field ??= [];

        public LeaseId ReadId() => new(ReadUInt64(), ReadUInt64());

        public LeaseId[] ReadIds() => ReadAll(MessagingOptions.MaxPayloadBytes / IdSize, ReadId);

        public Request<NodeIdentity> ReadRequest() =>
            new(
                (RequestKind)ReadByte() is <= RequestKind.Release and var kind
                    ? kind
                    : throw new FormatException(),
                Read7BitEncodedInt64(),
                Read7BitEncodedInt64(),
                ReadNews(),
                ReadOptionalIdentity(),
                Read7BitEncodedInt64()
            );

        public Reply<NodeIdentity> ReadReply() =>
            new(ReadBoolean(), Read7BitEncodedInt64(), ReadOptionalNumber(), ReadBoolean(), ReadNews());

        public T[] ReadAll<T>(int most, Func<T> read)
        {
            var count = ReadCount(most);
            var items = count == 0 ? [] : new T[count];

            for (var index = 0; index < count; index++)
            {
                items[index] = read();
            }

            return items;
        }

        /// <summary>
        /// Reads a count, and refuses a count above the remaining bytes, so that a message cannot make the reader allocate much more than its size.
        /// </summary>
        private int ReadCount(int most) =>
            Read7BitEncodedInt() is >= 0 and var count
            && count <= Math.Min(most, BaseStream.Length - BaseStream.Position)
                ? count
                : throw new FormatException();

        private FSharpOption<long>? ReadOptionalNumber() =>
            ReadBoolean() ? new(Read7BitEncodedInt64()) : null;

        private FSharpOption<NodeIdentity>? ReadOptionalIdentity() =>
            ReadBoolean() ? new(ReadIdentity()) : null;

        private News<NodeIdentity> ReadNews() =>
            new(
                ReadBoolean() ? new(ReadElectorate()) : null,
                ReadMembers(),
                ReadMembers(),
                ReadProgress(),
                ReadBoolean()
            );

        private FSharpOption<ILeaseProgress>? ReadProgress() =>
            ReadBytes(ReadCount(MaxProgressSize)) is [_, ..] json
            && LeaseJson.Read(json, LeaseJson.Default.JobProgress) is { } progress
                ? FSharpOption<ILeaseProgress>.Some(progress)
                : null;

        private LeaseElectorate<NodeIdentity> ReadElectorate() =>
            new(
                Read7BitEncodedInt64(),
                Read7BitEncodedInt(),
                ReadVoters(),
                ReadBoolean() ? new(ReadVoters()) : null
            );

        private LeaseVoters<NodeIdentity> ReadVoters() =>
            new(ReadMembers(), ReadOptionalIdentity(), ReadOptionalNumber());

        /// <summary>Reads a list of members. Equal lists in a message share one array, which is safe because no step changes a list.</summary>
        private NodeIdentity[] ReadMembers()
        {
            Members.Clear();

            for (var count = ReadCount(MaxMembers); count > 0; count--)
            {
                Members.Add(ReadIdentity());
            }

            return Members.Count == 0 ? [] : Share(CollectionsMarshal.AsSpan(Members));
        }

        private NodeIdentity[] Share(ReadOnlySpan<NodeIdentity> members)
        {
            foreach (var known in Lists)
            {
                if (members.SequenceEqual(known))
                {
                    return known;
                }
            }

            if (Lists.Count == RememberedLists)
            {
                Lists.Dequeue();
            }

            var list = members.ToArray();
            Lists.Enqueue(list);
            return list;
        }

        private NodeIdentity ReadIdentity()
        {
            var index = Read7BitEncodedInt();

            if (index == Identities.Count)
            {
                var text = System.Text.Encoding.UTF8.GetString(ReadBytes(ReadCount(byte.MaxValue)));
                Identities.Add(
                    NodeIdentity.TryParse(text, out var identity) ? identity : throw new FormatException()
                );
            }

            return (uint)index < Identities.Count ? Identities[index] : throw new FormatException();
        }
    }
}
