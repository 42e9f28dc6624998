namespace Swim.CSharp.Tests;

/// <summary>The facade under arbitrary packets. Swim.Fuzz does the same, with all checks, for the codec and the core.</summary>
[Trait("Tier", "Long")]
public sealed class HandleDataFuzzTests
{
    [Fact]
    public void Nothing_that_arrives_is_an_exception_and_all_that_is_sent_can_be_read()
    {
        var handler = new ScriptedHandler
        {
            OnReceive = item => _ = item[0] < 8 ? throw new FormatException() : 0,
        };
        var (driver, random) = (new Driver(handler, SwimConfig.Lan()), new Random(1));
        var (codec, buffer) = (new PacketCodec<NodeIdentity>(NodeIdentityCodec.Instance), new byte[70_000]);
        var errors = new HashSet<SwimError>();

        for (var input = 0; input < 25_000; input++)
        {
            var packet = new AnyEvents(random).Packet(Core.State.create(driver.Instance.Identity, 1));
            Assert.True(codec.TryEncode(packet, buffer, out var length));
            buffer[random.Next(2 * length)] ^= (byte)(1 << random.Next(8));
            PacketFrame.Write(buffer.AsSpan(0, length));
            errors.Add(driver.Instance.HandleData(buffer.AsSpan(0, length), driver.Runtime));
            driver.Packets();
            driver.Timers().ForEach(due => driver.Instance.HandleTimer(due.Timer, driver.Runtime));
        }

        Assert.All([SwimError.None, SwimError.Decode, SwimError.CustomBroadcast], error =>
            Assert.Contains(error, errors)
        );
    }
}
