using System.Net.Security;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections.Features;

namespace Swim.Yarp;

// The properties for single algorithms are obsolete, but the interface requires them, and applications still refuse weak ones by them.
#pragma warning disable SYSLIB0058

/// <summary>The TLS handshake of a client, which the owner's middleware reads in place of the one between the instances.</summary>
internal sealed record ClientHandshake(
    SslProtocols Protocol,
    TlsCipherSuite? NegotiatedCipherSuite,
    string HostName,
    int Cipher,
    int CipherStrength,
    int Hash,
    int HashStrength,
    int KeyExchange,
    int KeyExchangeStrength
) : ITlsHandshakeFeature
{
    /// <summary>Stands for a client without TLS, because Kestrel does not let a request remove a feature of its connection.</summary>
    public static ClientHandshake None { get; } = new(SslProtocols.None, null, "", 0, 0, 0, 0, 0, 0);

    CipherAlgorithmType ITlsHandshakeFeature.CipherAlgorithm => (CipherAlgorithmType)Cipher;

    HashAlgorithmType ITlsHandshakeFeature.HashAlgorithm => (HashAlgorithmType)Hash;

    ExchangeAlgorithmType ITlsHandshakeFeature.KeyExchangeAlgorithm => (ExchangeAlgorithmType)KeyExchange;

    public static ClientHandshake Of(ITlsHandshakeFeature handshake) =>
        new(
            handshake.Protocol,
            handshake.NegotiatedCipherSuite,
            handshake.HostName ?? "",
            (int)handshake.CipherAlgorithm,
            handshake.CipherStrength,
            (int)handshake.HashAlgorithm,
            handshake.HashStrength,
            (int)handshake.KeyExchangeAlgorithm,
            handshake.KeyExchangeStrength
        );
}
