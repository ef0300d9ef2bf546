namespace Holdfast.Telemetry.Prefixes;

/// <summary>What requests have done with some keys. On a busy instance, each number is an estimate from a sample.</summary>
/// <param name="Requests">A request counts once for each of its keys.</param>
/// <param name="Saves">The values that were stored.</param>
/// <param name="Bytes">Their sizes.</param>
/// <param name="Kinds">The saves by kind. They come from another sample, so their sum can differ from <paramref name="Saves"/>.</param>
public readonly record struct PrefixTally(long Requests, long Saves, long Bytes, SaveKinds Kinds = default)
{
    public static PrefixTally operator +(PrefixTally one, PrefixTally other) =>
        new(one.Requests + other.Requests, one.Saves + other.Saves, one.Bytes + other.Bytes, one.Kinds + other.Kinds);
}

/// <param name="First">Saves of a key for which this instance knew no live value. Another instance may have stored one.</param>
/// <param name="Changed">Saves that replaced a value with other bytes, or with bytes that could not be compared.</param>
/// <param name="Unchanged">Saves of the same bytes that this instance had last read or saved under the key.</param>
public readonly record struct SaveKinds(long First = 0, long Changed = 0, long Unchanged = 0)
{
    public long All => First + Changed + Unchanged;

    public static SaveKinds operator +(SaveKinds one, SaveKinds other) =>
        new(one.First + other.First, one.Changed + other.Changed, one.Unchanged + other.Unchanged);
}

/// <summary>What one processor has counted for a prefix since the last collection.</summary>
/// <param name="Prefix">Empty for keys without one. It must not be shown before <see cref="PrefixRule.MayShow"/> agrees.</param>
/// <param name="Witnesses">See <see cref="PrefixRule.PrefixOf"/>.</param>
internal readonly record struct PrefixSample(string Prefix, ulong Witnesses, PrefixTally Tally);
