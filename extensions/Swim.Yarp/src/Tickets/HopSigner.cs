using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace Swim.Yarp;

/// <summary>Signs with the secret of one ticket. The HMAC objects are reused, because creating one takes longer than a signature.</summary>
internal sealed class HopSigner(long ticket, byte[] secret)
{
    private readonly ConcurrentQueue<IncrementalHash> _idle = [];

    public long Ticket => ticket;

    /// <summary>Returns the HMAC-SHA256 of a text, in hexadecimal digits.</summary>
    public string Sign(string text)
    {
        var hash = _idle.TryDequeue(out var idle)
            ? idle
            : IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, secret);
        hash.AppendData(Encoding.UTF8.GetBytes(text));
        var signature = hash.GetHashAndReset();
        _idle.Enqueue(hash);
        return Convert.ToHexStringLower(signature);
    }
}
