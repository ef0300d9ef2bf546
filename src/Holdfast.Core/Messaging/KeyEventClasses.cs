namespace Holdfast.Messaging;

/// <summary>A value of <c>notify-keyspace-events</c>: the letters of Redis 7.0.</summary>
public sealed record KeyEventClasses
{
    public const string Name = "notify-keyspace-events";

    /// <summary>What <c>A</c> stands for.</summary>
    private const string All = "g$lshzxetd";

    /// <summary>Holdfast never evicts, so it sends all events of <c>e</c>.</summary>
    private const string Sent = "gxeKE";

    private KeyEventClasses(string letters)
    {
        Letters = letters;
        var hasChannel = Has('K') || Has('E');
        (SendsDel, SendsExpired) = (hasChannel && (Has('g') || Has('A')), hasChannel && (Has('x') || Has('A')));
    }

    public static KeyEventClasses None { get; } = new("");

    /// <summary>In the order in which Redis returns them.</summary>
    public string Letters { get; }

    public bool SendsDel { get; }

    public bool SendsExpired { get; }

    /// <summary>Whether it names a class of which Holdfast sends no event.</summary>
    public bool NamesMore => Letters.AsSpan().ContainsAnyExcept(Sent);

    /// <summary>Returns null if a letter is unknown.</summary>
    public static KeyEventClasses? Parse(string text)
    {
        if (text.AsSpan().ContainsAnyExcept($"A{All}nKEm"))
        {
            return null;
        }

        var hasAll = text.Contains('A') || All.All(text.Contains);
        return new(string.Concat(hasAll ? "A" : "", string.Concat((hasAll ? "KEm" : $"{All}nKEm").Where(text.Contains))));
    }

    /// <summary>Whether these classes send each message that the others do.</summary>
    public bool Includes(KeyEventClasses others) =>
        !(others.SendsDel || others.SendsExpired)
        || (
            (SendsDel || !others.SendsDel)
            && (SendsExpired || !others.SendsExpired)
            && "KE".All(channel => Has(channel) || !others.Has(channel))
        );

    public bool Has(char letter) => Letters.Contains(letter);
}
