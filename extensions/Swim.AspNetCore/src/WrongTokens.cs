using System.Net;

namespace Swim.AspNetCore;

/// <summary>
/// Counts the wrong control tokens of each address. After ten in a minute that address may use no control until the minute
/// is over. Any thread may use it.
/// </summary>
internal sealed class WrongTokens(TimeProvider clock)
{
    private const int MaxWrong = 10;

    // Of more addresses at a time the counts begin anew.
    private const int MaxAddresses = 1024;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<IPAddress, (int Wrong, long Since)> _addresses = [];

    /// <summary>Whether the address has used up its attempts.</summary>
    public bool IsOver(IPAddress? address)
    {
        lock (_lock)
        {
            return _addresses.TryGetValue(address ?? IPAddress.None, out var counted)
                && counted.Wrong >= MaxWrong
                && clock.GetElapsedTime(counted.Since) < Window;
        }
    }

    /// <summary>Counts a wrong token.</summary>
    public void Add(IPAddress? address)
    {
        var key = address ?? IPAddress.None;

        lock (_lock)
        {
            if (_addresses.TryGetValue(key, out var counted) && clock.GetElapsedTime(counted.Since) < Window)
            {
                _addresses[key] = counted with { Wrong = counted.Wrong + 1 };
                return;
            }

            if (_addresses.Count >= MaxAddresses)
            {
                _addresses.Clear();
            }

            _addresses[key] = (1, clock.GetTimestamp());
        }
    }
}
