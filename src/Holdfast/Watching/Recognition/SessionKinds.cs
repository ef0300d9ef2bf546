using Holdfast.Frameworks;
using Holdfast.Options;
using Holdfast.Storage;
using Holdfast.Transactions.Logouts;

namespace Holdfast.Watching.Recognition;

/// <summary>What the sessions of one application have in common.</summary>
/// <param name="Framework">Null if it is unknown.</param>
/// <param name="IsCertain">False if only a setting makes them sessions.</param>
internal sealed record KeyKind(Framework? Framework, bool IsCertain, Protection Protection)
{
    /// <summary>For the keys of <c>sessions.key_prefixes</c> and <c>sessions.key_databases</c> that are no known sessions.</summary>
    public static KeyKind OnlyWatched { get; } = new(Framework: null, IsCertain: false, Protection.None);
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

/// <summary>Decides which keys the alarm watches: the recognized sessions, or those that its own settings list. Thread-safe.</summary>
internal sealed class SessionKinds(SessionServiceOptions options, IEntryStore store)
{
    private readonly NamedKeys _watched = new(options.SessionKeys);
    private readonly FinalLogouts _logouts = new(options.FinalLogout.Time, store);

    /// <summary>Returns null for a key that is not watched.</summary>
    public KeyKind? Judge(in SessionKey key, in ValueView value)
    {
        var (session, isListed) = (options.Recognizer.Recognize(key, value), _watched.IsListed(key));
        return session is { } found && (!_watched.HasLists || isListed || found.IsNamed) ? KindOf(key, found)
            : isListed && !KeyNames.SaysLock(Databases.NameOf(key).Span) ? KeyKind.OnlyWatched
            : null;
    }

    /// <summary>As <see cref="Judge"/>, whatever the settings of the alarm say.</summary>
    public KeyKind? Recognize(in SessionKey key, in ValueView value) =>
        options.Recognizer.Recognize(key, value) is { } session ? KindOf(key, session) : null;

    private KeyKind KindOf(in SessionKey key, in RecognizedSession session) =>
        new(
            session.Framework == UnknownFramework.Row ? null : session.Framework,
            session.IsCertain,
            _logouts.ProtectionOf(key, session)
        );
}
