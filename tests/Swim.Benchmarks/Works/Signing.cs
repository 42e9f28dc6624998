using System.Net;
using Swim.Host;

namespace Swim.Benchmarks;

/// <summary>One member signs an incarnation; another one checks the signature (R18.5).</summary>
internal sealed class Signing : Workload, IDisposable
{
    private static readonly NodeIdentity Member = new(new IPEndPoint(IPAddress.Loopback, 1), 1);
    private static readonly NodeIdentity Other = new(new IPEndPoint(IPAddress.Loopback, 2), 1);

    private readonly byte[] _signature = new byte[ISignatures.SignatureSize];
    private readonly IncarnationSignatures _signer = New(Member);
    private IncarnationSignatures _other = New(Other);
    private ushort _incarnation;

    public Signing(int members)
        : base(members) => Introduce();

    public override void Run()
    {
        if (_incarnation == ushort.MaxValue)
        {
            Introduce();
        }

        _incarnation++;
        _signer.Write(Member, _incarnation, _signature);

        if (_other.Believed(Member, _incarnation, _signature, isSender: true) != _incarnation)
        {
            throw new InvalidOperationException("The signature must be valid.");
        }
    }

    public void Dispose()
    {
        _signer.Dispose();
        _other.Dispose();
    }

    private void Introduce()
    {
        _incarnation = 0;
        _other.Dispose();
        _other = New(Other);
        _other.Heard(Member, _signer.PublicKey, _incarnation);
    }

    private static IncarnationSignatures New(NodeIdentity self) =>
        new(SwimSigning.Required, self, new Seconds(), () => { });

    /// <summary>A second passes with each look, as a member checks only so many signatures in one.</summary>
    private sealed class Seconds : TimeProvider
    {
        private long _now;

        public override long GetTimestamp() => _now += TimestampFrequency;
    }
}
