using Holdfast.Configuration;
using Holdfast.Frameworks;
using Holdfast.Sessions;

namespace Holdfast.Users.Recognition;

/// <summary>Why a key counts as a session.</summary>
/// <param name="Basis">As <see cref="SessionKeys.Basis"/>.</param>
/// <param name="Pages">False if the loss of such keys is only a suspicion.</param>
/// <param name="Suggestion">As <see cref="SessionKeys.Suggestion"/>.</param>
internal sealed record KeyKind(string Basis, Framework? Framework, bool Pages, string? Suggestion = null)
{
    public static KeyKind Guess { get; } =
        new(
            "likely",
            null,
            Pages: false,
            "If these are sessions, name them with --framework NAME,prefix=PREFIX, or in sessions.key_prefixes."
        );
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

/// <summary>Decides which keys are sessions. Thread-safe.</summary>
internal sealed class SessionKinds(SessionKeyOptions options)
{
    private readonly NamedKeys _named = new(options);
    private long _noGuessUntilMs;

    /// <summary>Returns null for a key that is no session.</summary>
    /// <param name="slides">Whether a client has found the key, and now gives it a new TTL.</param>
    public KeyKind? Judge(in SessionKey key, bool slides, long nowMs)
    {
        var name = Databases.NameOf(key).Span;
        var mayBeCache = FrameworkTable.IsUsualGuid(name);
        if (!mayBeCache && _named.FindFramework(key) is { } named)
        {
            return new("setting", named, Pages: true);
        }

        if (KeyNames.SaysLock(name) || (_named.HasLists && !_named.IsListed(key)))
        {
            return null;
        }

        // If the operator has named frameworks, the default keys of another one may be those of a test site.
        var (framework, hasNames) = (mayBeCache ? null : FrameworkTable.FindByDefaultKey(name), options.Frameworks.Count > 0);
        var suggestion = framework?.Suggestion;
        return _named.HasLists || (hasNames && LoginKeys.IsIndex(key)) ? new("setting", framework, Pages: true, suggestion)
            : framework is not null || LoginKeys.IsIndex(key) ? new("certain", framework, Pages: !hasNames, suggestion)
            : Guesses(nowMs) && (slides || KeyNames.SaysSession(name)) && KeyNames.HasRandomId(name) ? KeyKind.Guess
            : null;
    }

    /// <summary>Call this while several sessions are in use that are no guess. It lasts a day, so that a cache does not pass for them at night.</summary>
    public void StopGuessing(long nowMs) => _noGuessUntilMs = nowMs + TimeSpan.MillisecondsPerDay;

    public bool Guesses(long nowMs) => nowMs >= _noGuessUntilMs;
}
