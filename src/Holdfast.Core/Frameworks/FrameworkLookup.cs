using System.Text;

namespace Holdfast.Frameworks;

/// <summary>Searches the <see cref="FrameworkTable"/> by a name alone. Requests ask, so nothing here allocates.</summary>
public static class FrameworkLookup
{
    /// <summary>Of two frameworks with the same keys, the one that the other builds on comes first.</summary>
    private static readonly Framework[] s_byKeys = [.. FrameworkTable.All.OrderBy(row => row.UnmistakableId is null)];

    private static readonly Framework[] s_withTimers = [.. FrameworkTable.All.Where(row => row.TimerKey is not null)];

    private static readonly Framework[] s_withLocks = [.. FrameworkTable.All.Where(row => row.Lock is not null)];

    private static readonly string[] s_fieldsOfPages =
    [
        .. FrameworkTable.All.Where(row => row.HasConnectionPerPage).Select(row => row.Format.Field).OfType<string>(),
    ];

    /// <summary>Whether the expiry of a key tells a framework that a session has timed out.</summary>
    public static bool IsTimer(ReadOnlySpan<byte> key)
    {
        foreach (var framework in s_withTimers)
        {
            if (framework.IsTimer(key))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a key is the lock that a framework takes on a session.</summary>
    public static bool IsLock(ReadOnlySpan<byte> key)
    {
        foreach (var framework in s_withLocks)
        {
            if (framework.IsLock(key))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a framework that reads its session over the page's own connection keeps it in this field of a hash.</summary>
    public static bool IsFieldOfPage(ReadOnlyMemory<byte> field)
    {
        foreach (var name in s_fieldsOfPages)
        {
            if (Ascii.Equals(field.Span, name))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the framework whose default form a key has, or null.</summary>
    public static Framework? FindByDefaultKey(ReadOnlySpan<byte> key)
    {
        foreach (var framework in s_byKeys)
        {
            if (framework.HasDefaultKey(key))
            {
                return framework;
            }
        }

        return null;
    }
}
