namespace Holdfast.Limiting;

/// <summary>Finds the applications that store keys, and are refused a command without which they fail in silence. Thread-safe.</summary>
/// <remarks>
/// Bull adds its jobs with commands that Holdfast has, and waits for them with one that it lacks. Moodle ends all sessions with SCAN, and
/// takes the refusal for the end of the list. Either may fail only once, and on a connection that has stored nothing. So one refusal
/// counts, if the same address has stored something.
/// </remarks>
public sealed class RefusedWriters(TimeProvider time)
{
    private const int MaxAddresses = 1024;

    /// <summary>Long enough for an alert and a look at the status. Afterwards the status lists only the refusal.</summary>
    private static readonly TimeSpan s_shownFor = TimeSpan.FromMinutes(15);

    private readonly Dictionary<string, Seen> _byAddress = [];

    /// <summary>One call for each connection is enough.</summary>
    public void NoteStored(string address) => Update(address, seen => seen with { HasStored = true });

    public void NoteRefused(string address, Refusal refusal) =>
        Update(address, seen => seen with { Refusal = refusal, RefusedAt = time.GetTimestamp() });

    public List<(string Address, Refusal Refusal)> Read()
    {
        lock (_byAddress)
        {
            return
            [
                .. from one in _byAddress
                where one.Value is { HasStored: true, Refusal: not null } && time.GetElapsedTime(one.Value.RefusedAt) < s_shownFor
                select (one.Key, one.Value.Refusal!),
            ];
        }
    }

    private void Update(string address, Func<Seen, Seen> change)
    {
        lock (_byAddress)
        {
            if (!_byAddress.TryGetValue(address, out var seen) && _byAddress.Count == MaxAddresses)
            {
                _byAddress.Remove(_byAddress.MinBy(other => other.Value.UpdatedAt).Key);
            }

            _byAddress[address] = change(seen) with { UpdatedAt = time.GetTimestamp() };
        }
    }

    private readonly record struct Seen(bool HasStored, Refusal? Refusal, long RefusedAt, long UpdatedAt);
}
