using System.Globalization;
using System.Text;
using Holdfast.Configuration;
using Holdfast.Sessions;

namespace Holdfast.Users.Recognition;

/// <summary>How sure it is that a key is a session.</summary>
internal enum Likeness
{
    None,

    /// <summary>Many cache entries look the same, so their loss is only a suspicion.</summary>
    Possible,

    /// <summary>A cache with random keys and a sliding expiry looks the same.</summary>
    Likely,
    Certain,
}

/// <summary>The keys of one database that have the same prefix, and random ids of the same length.</summary>
internal readonly record struct KeyShape(int Database, ulong Hash)
{
    public static KeyShape Of(in SessionKey key)
    {
        var name = Databases.NameOf(key).Span;
        var length = KeyNames.IdOf(name).IsEmpty ? 0 : name.Length;
        return new(Databases.DatabaseOf(key.Utf8.Span)!.Value, KeyNames.Hash(KeyNames.PrefixOf(name), (ulong)length));
    }
}

/// <summary>Decides which keys are sessions. Only the surest keys of a site count. Any thread may ask, and one may call <see cref="Learn"/>.</summary>
internal sealed class SessionKinds(SessionKeyOptions named)
{
    private readonly byte[][] _prefixes = [.. named.Prefixes.Select(Encoding.UTF8.GetBytes)];
    private readonly HashSet<int> _databases = [.. named.Databases.Select(text => int.Parse(text, CultureInfo.InvariantCulture))];

    /// <summary>The shapes that have had several certain sessions, and when they last had them.</summary>
    private volatile Dictionary<KeyShape, long> _certainShapes = [];
    private long _likelyUntilMs;
    private volatile Likeness _least = Likeness.Possible;

    /// <summary>Whether the operator has said which keys are sessions.</summary>
    public bool AreNamed { get; } = named.Prefixes.Count + named.Databases.Count > 0;

    /// <summary>Those of the setting.</summary>
    public IReadOnlyList<string> Prefixes { get; } = named.Prefixes;

    /// <summary>How sure a watched key must be for its loss to page. The loss of other keys is a suspicion.</summary>
    /// <remarks>An instance with very few users learns no kind of sessions, so it also watches their cache. One stray key proves nothing.</remarks>
    public static Likeness LeastToPage(IEnumerable<Likeness> watched) =>
        watched.Count(one => one == Likeness.Certain) > 1 ? Likeness.Certain : Likeness.Likely;

    public bool Counts(Likeness likeness) => likeness >= _least;

    public Likeness Judge(in SessionKey key, Habits habits)
    {
        var name = Databases.NameOf(key).Span;
        if (habits.HasFlag(Habits.Edited) || KeyNames.SaysLock(name))
        {
            return Likeness.None;
        }

        if (AreNamed)
        {
            return IsNamed(name, Databases.DatabaseOf(key.Utf8.Span)!.Value) ? Likeness.Certain : Likeness.None;
        }

        // A renewal tells a session from a hash in the key of a cache, which can have the same shape.
        var guess = Guess(name, habits);
        return guess == Likeness.Likely && Slides(habits) && _certainShapes.ContainsKey(KeyShape.Of(key))
            ? Likeness.Certain
            : guess;
    }

    /// <summary>Remembers the kinds of a site's sessions for a day, so that its cache does not pass for them at night.</summary>
    /// <param name="common">The shapes that several watched keys have now.</param>
    public void Learn(IReadOnlyList<(KeyShape Shape, Likeness Likeness)> common, long nowMs)
    {
        var untilMs = nowMs + TimeSpan.MillisecondsPerDay;
        _certainShapes = common
            .Where(one => one.Likeness == Likeness.Certain)
            .Select(one => KeyValuePair.Create(one.Shape, untilMs))
            .Concat(_certainShapes.Where(known => known.Value > nowMs))
            .DistinctBy(known => known.Key)
            .Take(byte.MaxValue)
            .ToDictionary();
        _likelyUntilMs = common.Any(one => one.Likeness == Likeness.Likely) ? untilMs : _likelyUntilMs;
        _least =
            _certainShapes.Count > 0 ? Likeness.Certain
            : _likelyUntilMs > nowMs ? Likeness.Likely
            : Likeness.Possible;
    }

    private static bool Slides(Habits habits) => (habits & (Habits.Saved | Habits.Renewed)) != 0;

    private static Likeness Guess(ReadOnlySpan<byte> name, Habits habits)
    {
        if (name.IndexOf("django.contrib.sessions.cached_db"u8) >= 0)
        {
            return Likeness.None; // Django refills these keys from its database
        }

        if (
            KeyNames.IsOfFramework(name)
            || (habits.HasFlag(Habits.Saved) && KeyNames.EndsAsInLaravel(name))
            || (habits.HasFlag(Habits.Renewed) && KeyNames.EndsAsInAspNetCore(name))
        )
        {
            return Likeness.Certain;
        }

        var (hasId, isLongLived) = (KeyNames.HasRandomId(name), habits.HasFlag(Habits.LongLived));
        var isRefilled = habits.HasFlag(Habits.Refilled);
        var isOwnCreation = habits.HasFlag(Habits.Created) && !isRefilled;
        if (KeyNames.SaysSession(name) && (isLongLived || !isRefilled || Slides(habits)))
        {
            return hasId ? Likeness.Certain : Likeness.Possible;
        }

        if (hasId && isLongLived && (isOwnCreation || Slides(habits)))
        {
            return isOwnCreation && habits.HasFlag(Habits.Renewed) ? Likeness.Certain : Likeness.Likely;
        }

        var mayBeSession = (hasId && Slides(habits)) || (isLongLived && (Slides(habits) || !isRefilled));
        return mayBeSession && habits.HasFlag(Habits.FoundAgain) ? Likeness.Possible : Likeness.None;
    }

    private bool IsNamed(ReadOnlySpan<byte> name, int database)
    {
        var hasPrefix = _prefixes.Length == 0;
        foreach (var prefix in _prefixes)
        {
            hasPrefix |= name.StartsWith(prefix);
        }

        return hasPrefix && (_databases.Count == 0 || _databases.Contains(database));
    }
}
