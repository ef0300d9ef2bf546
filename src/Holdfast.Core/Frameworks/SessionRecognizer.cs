using System.Text;
using Holdfast.Storage;

namespace Holdfast.Frameworks;

/// <summary>Says whether a key and its value are a session, of which framework, and of which user. Thread-safe.</summary>
/// <remarks>
/// The answer depends only on the key, the value and the settings. So all instances agree, and a restart forgets nothing. What is not
/// certain is no session, and behaves as on Redis.
/// </remarks>
/// <param name="frameworks">The rows of the table that it considers, in their order.</param>
/// <param name="named"><c>sessions.frameworks</c>.</param>
/// <param name="listed"><c>sessions.final_logout_prefixes</c>.</param>
public sealed class SessionRecognizer(
    IReadOnlyList<Framework> frameworks,
    IEnumerable<NamedFramework> named,
    IEnumerable<string> listed
)
{
    private readonly Framework[] _frameworks = [.. frameworks];
    private readonly Framework[] _withOwnKeys = [.. frameworks.Where(framework => framework.UnmistakableId is not null)];
    private readonly NamedFramework[] _named = [.. named];
    private readonly byte[][] _listed = [.. listed.Select(Encoding.UTF8.GetBytes)];

    /// <summary>For a server without any setting about sessions.</summary>
    public static SessionRecognizer Default { get; } = new(FrameworkTable.Recognized, named: [], listed: []);

    /// <summary>Returns a recognizer that knows only some of the frameworks, and is faster for the values of the others.</summary>
    public SessionRecognizer Only(Predicate<Framework> isWanted) =>
        new(Array.FindAll(_frameworks, isWanted), Array.FindAll(_named, one => isWanted(one.Framework)), listed: []);

    /// <summary>False if no value could make this key a session. The caller then need not read the value.</summary>
    public bool MayBeSession(in SessionKey key)
    {
        var name = Databases.NameOf(key).Span;
        return KeyNames.EndsInRandomId(name) || HasListedPrefix(name, hasRandomId: false);
    }

    /// <summary>Returns null for anything but a session.</summary>
    public RecognizedSession? Recognize(in SessionKey key, in ValueView value)
    {
        var name = Databases.NameOf(key).Span;
        var hasRandomId = KeyNames.EndsInRandomId(name);
        var isListed = HasListedPrefix(name, hasRandomId);
        if (!(hasRandomId || isListed) || value.IsCounterOrList || KeyNames.SaysLock(name))
        {
            return null;
        }

        var certain = hasRandomId ? FindCertain(name, value) : null;
        var ofName = hasRandomId ? NamedFramework.Find(_named, key) : null;
        var framework = certain ?? (ofName?.MayHaveWritten(value) is true ? ofName : null);
        return framework is not null || isListed
            ? new(framework ?? UnknownFramework.Row, IsCertain: certain is not null, value)
            {
                IsNamed = isListed || ofName is not null,
                IsListed = isListed && framework != FrameworkVariants.Package,
            }
            : null;
    }

    /// <summary>True if this is certainly no session. A value that is not in memory can be one, unless its key or its type says otherwise.</summary>
    public bool RulesOutSession(in SessionKey key, in ValueView value) =>
        !MayBeSession(key)
        || (
            value is not ({ Shape: ValueShape.Unknown } or { Shape: ValueShape.Hash, Fields: null })
            && Recognize(key, value) is null
        );

    private Framework? FindCertain(ReadOnlySpan<byte> name, in ValueView value)
    {
        var byKey = FindByKey(name, value.Shape);
        if (byKey is { LendsKeys: false } || value.Shape == ValueShape.Unknown)
        {
            return byKey;
        }

        foreach (var framework in _frameworks)
        {
            if ((framework.Shape & value.Shape) != 0 && framework.Marks(name, value))
            {
                return framework;
            }
        }

        // A site in PHP can choose another framework's prefix, and would lose the next login under that framework's rule.
        return byKey is { Reuse: IdReuse.Never } && ValueMarks.MayBeOfPhp(value) ? null : byKey;
    }

    private Framework? FindByKey(ReadOnlySpan<byte> name, ValueShape shape)
    {
        foreach (var framework in _withOwnKeys)
        {
            if ((framework.Shape & shape) != 0 && framework.HasUnmistakableKey(name))
            {
                return framework;
            }
        }

        return null;
    }

    /// <summary>The empty prefix would take all keys, so it takes only those with a random id.</summary>
    private bool HasListedPrefix(ReadOnlySpan<byte> name, bool hasRandomId)
    {
        foreach (var prefix in _listed)
        {
            if (prefix is [] ? hasRandomId : name.StartsWith(prefix))
            {
                return true;
            }
        }

        return false;
    }
}
