using System.Globalization;

namespace Holdfast.Engines.Embedded.Repair;

/// <summary>One finding of a repair. It has no key and no value.</summary>
/// <param name="Loss">When the writes were made that may be lost; null if none are.</param>
internal sealed record Damage(string Path, string What, Period? Loss = null)
{
    /// <summary>True for a table file. Its deletes have no time, so they can be older than its oldest value.</summary>
    public bool MayHaveOlderLogouts { get; init; }

    /// <summary>An estimate from expiries can reach into the future.</summary>
    public Damage NoLaterThan(DateTimeOffset now) =>
        Loss?.Until > now ? this with { Loss = Loss.Value with { Until = now } } : this;

    public override string ToString() =>
        $"{Path}: {What}. {(Loss is { } period ? $"Writes {period} may be lost" : "This alone loses no write")}."
        + (MayHaveOlderLogouts && Loss is { From: not null } ? " Its logouts can be older." : "");
}

/// <summary>An estimate. Each end is null if it is unknown.</summary>
internal readonly record struct Period(DateTimeOffset? From, DateTimeOffset? Until)
{
    public override string ToString() =>
        (From, Until) switch
        {
            ({ } from, { } until) when from <= until => $"from about {Text(from)} to {Text(until)}",
            ({ } from, _) => $"since about {Text(from)}",
            (null, { } until) => $"from before {Text(until)}",
            (null, null) => "of any time",
        };

    private static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);
}
