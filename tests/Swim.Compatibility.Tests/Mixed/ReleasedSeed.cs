using Swim.Host;

namespace Swim.Compatibility.Tests.Mixed;

/// <summary>A process of the previous release that encrypts and signs, on a network without loss. Members of today join through it.</summary>
internal sealed class ReleasedSeed : IAsyncDisposable
{
    private readonly Folder _folder;
    private readonly SwimKey _key;

    private ReleasedSeed(Folder folder, SwimKey key, Place place)
    {
        _folder = folder;
        _key = key;
        Place = place;
        Member = new MemberProcess(ReleasedProgram.Previous, $"{place.EndPoint}", place.Name, place.KeysPath);
    }

    public Place Place { get; }

    public MemberProcess Member { get; }

    /// <summary>The options of a member that joins this seed.</summary>
    public SwimNodeOptions Options =>
        new()
        {
            BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
            Keys = [_key],
            Signing = SwimSigning.Required,
            Seeds = [SeedAddress.Parse($"{Place.EndPoint}")],
            Config = SwimConfig.Local() with { SuspectToDownAfter = Deadline.Generous },
        };

    public static async Task<ReleasedSeed> StartAsync()
    {
        var folder = new Folder();
        var key = SwimKey.Create();
        await File.WriteAllTextAsync(folder["keys"], key.Reveal(), Deadline.Token);
        var seed = new ReleasedSeed(folder, key, await Place.CreateAsync(1, folder["keys"], loss: 0));

        try
        {
            seed.Place.PassOnTo(await seed.Member.StartedAsync());
            return seed;
        }
        catch
        {
            await seed.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Member.DisposeAsync();
        await Place.DisposeAsync();
        _folder.Dispose();
    }
}
