using System.Buffers.Binary;

namespace Swim;

/// <summary>
/// A ready codec for an identity of your own. You say how an identity is written and read, and it encodes all other fields of headers and
/// member records.
/// </summary>
/// <remarks>
/// It corresponds to foca's postcard codec. An identity should be short, because a packet of
/// <see cref="SwimConfig.MaxPacketSize"/> bytes must have room for three in its header and two in a record, each with two bytes for its length. Any thread may use the codec.
/// </remarks>
/// <typeparam name="TIdentity">The type of the members' identities.</typeparam>
public sealed class SwimIdentityCodec<TIdentity> : ICodec<TIdentity>
{
    private readonly RecordLayout<TIdentity, IdentityBytes> _layout;

    /// <summary>Creates a codec from the two functions for an identity.</summary>
    /// <param name="write">Writes an identity, and leaves the writer open. Equal identities must give equal bytes at all members.</param>
    /// <param name="read">
    /// Reads what <paramref name="write"/> has written. It gets bytes from the network. The packet is refused if it throws, or if it returns an
    /// identity that would be written differently.
    /// </param>
    public SwimIdentityCodec(Action<BinaryWriter, TIdentity> write, Func<BinaryReader, TIdentity> read)
    {
        ArgumentNullException.ThrowIfNull(write);
        ArgumentNullException.ThrowIfNull(read);
        _layout = new(new IdentityBytes(write, read));
    }

    /// <inheritdoc cref="ICodec{TIdentity}.GetHeaderSize"/>
    public int GetHeaderSize(in PacketHeader<TIdentity> header) => _layout.GetHeaderSize(header);

    /// <inheritdoc cref="ICodec{TIdentity}.EncodeHeader"/>
    public void EncodeHeader(in PacketHeader<TIdentity> header, Span<byte> destination) =>
        _layout.EncodeHeader(header, destination);

    /// <inheritdoc />
    public bool TryDecodeHeader(
        ReadOnlySpan<byte> source,
        out PacketHeader<TIdentity> header,
        out int bytesRead
    ) => _layout.TryDecodeHeader(source, out header, out bytesRead);

    /// <inheritdoc cref="ICodec{TIdentity}.GetMemberSize"/>
    public int GetMemberSize(in MemberRecord<TIdentity> member) => _layout.GetMemberSize(member);

    /// <inheritdoc cref="ICodec{TIdentity}.EncodeMember"/>
    public void EncodeMember(in MemberRecord<TIdentity> member, Span<byte> destination) =>
        _layout.EncodeMember(member, destination);

    /// <inheritdoc />
    public bool TryDecodeMember(
        ReadOnlySpan<byte> source,
        out MemberRecord<TIdentity> member,
        out int bytesRead
    ) => _layout.TryDecodeMember(source, out member, out bytesRead);

    private readonly struct IdentityBytes(
        Action<BinaryWriter, TIdentity> write,
        Func<BinaryReader, TIdentity> read
    ) : IIdentityBytes<TIdentity>
    {
        // The most bytes of one identity, so that three identities fit into the 65,000 bytes of a header.
        private const int MaxSize = 16_000;
        private const int LengthSize = 2;

        // The writer is reused, because a packet has dozens of identities, and each is written once for its size and once for its bytes.
        [ThreadStatic]
        private static BinaryWriter? _writer;

        public int SizeOf(TIdentity identity) => LengthSize + BytesOf(identity).Length;

        public int Write(TIdentity identity, Span<byte> destination)
        {
            var bytes = BytesOf(identity);
            BinaryPrimitives.WriteUInt16BigEndian(destination, (ushort)bytes.Length);
            bytes.CopyTo(destination[LengthSize..]);
            return LengthSize + bytes.Length;
        }

        public bool TryRead(ReadOnlySpan<byte> source, ref int at, out TIdentity identity)
        {
            identity = default!;

            if (
                !BinaryPrimitives.TryReadUInt16BigEndian(source[at..], out var length)
                || length > source.Length - at - LengthSize
            )
            {
                return false;
            }

            var bytes = source.Slice(at + LengthSize, length);
            using var reader = new BinaryReader(new MemoryStream(bytes.ToArray()));
            identity = read(reader);
            at += LengthSize + length;

            // Members compare their tables by the bytes of identities, so an identity must have only one encoding.
            return identity is not null && BytesOf(identity).SequenceEqual(bytes);
        }

        /// <summary>Encodes an identity. The bytes are valid until this thread encodes the next identity.</summary>
        private ReadOnlySpan<byte> BytesOf(TIdentity identity)
        {
            // The function of another codec may have closed the stream.
            if (_writer is not { BaseStream.CanWrite: true })
            {
                _writer = new BinaryWriter(new MemoryStream());
            }

            var stream = (MemoryStream)_writer.BaseStream;
            stream.SetLength(0);
            write(_writer, identity);

            return stream.Length <= MaxSize
                ? stream.GetBuffer().AsSpan(0, (int)stream.Length)
                : throw new ArgumentException(
                    $"An identity takes {stream.Length} bytes. Write at most {MaxSize}.",
                    nameof(identity)
                );
        }
    }
}
