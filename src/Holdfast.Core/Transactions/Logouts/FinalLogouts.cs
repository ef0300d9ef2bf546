using System.Text;
using Holdfast.Configuration;
using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Sessions;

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

        return (HasPrefix(slot.Key) ? null : NamedFramework.Find(_reusing, slot.Key)?.Reuse) switch
        {
            // Only strict mode asks whether the id exists. Without it, the next login could be saved under this id.
            IdReuse.UnlessChecked when slot.IsLogout => slot.Leaves == TombstoneKind.Operator
                || slot.Requester.Notes?.CheckedKey == slot.Key.GetHashCode(),

            // A page that has found no session cannot bring the old one back. It saves the token that the login form needs.
            IdReuse.ForGuests when !slot.IsLogout => slot.Requester.Notes?.MissedKey != slot.Key.GetHashCode(),
            _ => true,
        };
    }

    /// <summary>Call this after each read of one key, and before its reply.</summary>
    /// <param name="isCheck">True for <c>EXISTS</c>.</param>
    public void NoteRead(ConnectionNotes connection, in SessionKey key, bool isCheck, bool hasFound)
    {
        if (NamedFramework.Find(_reusing, key) is not null)
        {
            connection.CheckedKey = isCheck ? key.GetHashCode() : connection.CheckedKey;
            connection.MissedKey = hasFound ? null : key.GetHashCode();
        }
    }

    /// <summary>Call this for each committed logout.</summary>
    public void NoteLogout(KeySlot slot, long nowMs)
    {
        // PHP also deletes the unsaved session of a request without a cookie, for which not even strict mode asks.
        if (NamedFramework.Find(_reusing, slot.Key) is { } framework && slot.Basis is not null && !AppliesTo(slot))
        {
            _lastNotFinal = new(framework, nowMs);
        }
    }

    /// <summary>Returns a named framework whose recent logout could not be final, or null.</summary>
    public Framework? FindNotFinal(long nowMs) =>
        _lastNotFinal is var (framework, atMs) && nowMs - atMs < ReportMs ? framework : null;

    private sealed record NotFinal(Framework Framework, long AtMs);
}
