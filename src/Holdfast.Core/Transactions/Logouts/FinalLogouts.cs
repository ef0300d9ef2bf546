using System.Text;
using Holdfast.Configuration;
using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Sessions;
using Holdfast.Telemetry.Prefixes;

namespace Holdfast.Transactions.Logouts;

/// <summary>Decides which deletes are final logouts, and which writes those drop. This class does no I/O. Thread-safe.</summary>
/// <remarks>
/// Under <c>sessions.final_logout_prefixes</c>, all are. For a named framework, no login may be dropped, so the answer depends on
/// whether the framework can use the id again.
/// </remarks>
internal sealed class FinalLogouts(FinalLogoutOptions options, IEnumerable<NamedFramework> frameworks)
{
    /// <summary>The status reports a logout that could not be final for so long.</summary>
    private const long ReportMs = TimeSpan.MillisecondsPerHour;

    private readonly byte[][] _prefixes = [.. options.Prefixes.Select(Encoding.UTF8.GetBytes)];
    private readonly NamedFramework[] _named = [.. frameworks.Where(one => one.Framework.AllowsFinalLogouts)];
    private readonly NamedFramework[] _reusing =
    [
        .. frameworks.Where(one => one.Framework is { AllowsFinalLogouts: true, Reuse: not IdReuse.Never }),
    ];
    private volatile NotFinal? _lastNotFinal;

    public TimeSpan Ttl { get; } = options.Time > TimeSpan.Zero ? options.Time : FinalLogoutOptions.TimeOfFrameworks;

    /// <summary>Whether a named framework can use an id again. Otherwise nobody needs to call <see cref="NoteRead"/> or <see cref="NoteCheck"/>.</summary>
    public bool NeedsReads => _reusing.Length > 0;

    /// <summary>Whether a key can have a final tombstone.</summary>
    public bool Covers(in SessionKey key) => HasPrefix(key) || NamedFramework.Find(_named, key) is not null;

    /// <summary>Whether a key begins with one of <c>sessions.final_logout_prefixes</c>, in any database.</summary>
    public bool HasPrefix(in SessionKey key)
    {
        foreach (var prefix in _prefixes)
        {
            if (Databases.NameOf(key).Span.StartsWith(prefix))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a key's change is a logout that leaves a final tombstone, or a write that must obey one.</summary>
    public bool AppliesTo(KeySlot slot)
    {
        if (!(slot.IsLogout || slot.Change == ChangeKind.Put) || !Covers(slot.Key))
        {
            return false;
        }

        return ReuseOf(slot.Key) switch
        {
            // Only strict mode asks whether the id exists. Without it, the next login could be saved under this id.
            IdReuse.UnlessChecked when slot.IsLogout => slot.Order.Leaves == TombstoneKind.Operator
                || slot.Requester.Notes?.CheckedKey == slot.Key.GetHashCode(),

            // A page that has found no session cannot bring the old one back. It saves the token that the login form needs.
            IdReuse.ForGuests when !slot.IsLogout => slot.Requester.Notes?.LastRead != (slot.Key.GetHashCode(), null),
            _ => true,
        };
    }

    /// <summary>Returns the checksum of the session that a save's page has read, if that can be a guest's. Otherwise it returns null.</summary>
    /// <remarks>Beside a final tombstone, only a guest's session can be stored. A page that has read that very value may save it.</remarks>
    public uint? FindReadOfGuest(KeySlot save) =>
        ReuseOf(save.Key) == IdReuse.ForGuests
        && save.Requester.Notes?.LastRead is var (key, checksum)
        && key == save.Key.GetHashCode()
            ? checksum
            : null;

    /// <summary>Call this after each <c>EXISTS</c>, and before its reply.</summary>
    public void NoteCheck(ConnectionNotes connection, in SessionKey key) =>
        connection.CheckedKey = ReuseOf(key) is null ? connection.CheckedKey : key.GetHashCode();

    /// <summary>Call this after each <c>GET</c>, and before its reply.</summary>
    public void NoteRead(ConnectionNotes connection, in SessionKey key, ReadOnlySpan<byte> value, bool isMissing) =>
        connection.LastRead = ReuseOf(key) is null
            ? connection.LastRead
            : (key.GetHashCode(), isMissing ? null : Checksum.Of(value));

    /// <summary>Call this for each committed logout.</summary>
    public void NoteLogout(KeySlot slot, long nowMs)
    {
        // Only a page that has found the session shows the setting. A tool reads nothing, and a visitor without a cookie finds nothing.
        var isOfPage = slot.Requester.Notes?.LastRead is (var key, not null) && key == slot.Key.GetHashCode();
        if (isOfPage && NamedFramework.Find(_reusing, slot.Key) is { } framework && !AppliesTo(slot))
        {
            _lastNotFinal = new(framework, nowMs);
        }
    }

    /// <summary>Returns a named framework whose recent logout could not be final, or null.</summary>
    public Framework? FindNotFinal(long nowMs) =>
        _lastNotFinal is var (framework, atMs) && nowMs - atMs < ReportMs ? framework : null;

    private IdReuse? ReuseOf(in SessionKey key) => HasPrefix(key) ? null : NamedFramework.Find(_reusing, key)?.Reuse;

    private sealed record NotFinal(Framework Framework, long AtMs);
}
