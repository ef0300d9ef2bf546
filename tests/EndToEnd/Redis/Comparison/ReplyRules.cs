namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>When two replies count as the same: byte for byte, except for the commands that are named here.</summary>
internal static class ReplyRules
{
    /// <param name="queued">The commands since the last MULTI.</param>
    /// <param name="lag">The longest time that has passed between a command's arrival at one server and at the other.</param>
    /// <param name="hasPages">True if a hash or a scan may have any order, as a large one has in Redis.</param>
    public static bool AreSame(
        string name,
        WireReply ours,
        WireReply theirs,
        IReadOnlyList<string> queued,
        TimeSpan lag,
        bool hasPages = false
    )
    {
        if (ours.ToString() == theirs.ToString())
        {
            return true;
        }

        if (ours.Kind != theirs.Kind)
        {
            return false;
        }

        if (ours.Kind == '-')
        {
            return name == "AUTH"; // its texts say what to do in Holdfast
        }

        return name switch
        {
            "EXEC" => ours.Head == theirs.Head
                && ours.Items.Index()
                    .All(item => AreSame(queued[item.Index], item.Item, theirs.Items[item.Index], [], lag, hasPages)),
            "KEYS" or "SMEMBERS" or "SINTER" or "SUNION" or "SDIFF" => Sorted(ours) == Sorted(theirs),
            "SCAN" or "SSCAN" => ours.Items.Select(Sorted).SequenceEqual(theirs.Items.Select(Sorted)),
            "HKEYS" or "HVALS" when hasPages => Sorted(ours) == Sorted(theirs),
            "HGETALL" when hasPages => SortedPairs(ours) == SortedPairs(theirs),
            "HSCAN" or "ZSCAN" when hasPages => ours.Items.Select(SortedPairs).SequenceEqual(theirs.Items.Select(SortedPairs)),
            "SPOP" or "SRANDMEMBER" or "HRANDFIELD" or "ZRANDMEMBER" => Outline(ours) == Outline(theirs),
            "TTL" => AreNear(ours, theirs, 2 * lag.TotalSeconds),
            "PTTL" => AreNear(ours, theirs, 2 * lag.TotalMilliseconds),
            "EXPIRETIME" => theirs.Number < CommandGenerator.FirstDate && AreNear(ours, theirs, lag.TotalSeconds),
            "PEXPIRETIME" => theirs.Number / 1000 < CommandGenerator.FirstDate && AreNear(ours, theirs, lag.TotalMilliseconds),

            // These describe the server.
            "HELLO" => ours.Head == theirs.Head,
            "INFO" => true,
            "CLIENT" => new[] { ours, theirs }.All(reply => reply.ToString().Contains(" laddr=", StringComparison.Ordinal)), // LIST
            "MEMORY" => ours.Kind == ':',
            "TIME" => Outline(ours) == Outline(theirs),
            _ => false,
        };
    }

    private static string Sorted(WireReply reply) =>
        reply.Head + string.Concat(reply.Items.Select(item => item.ToString()).Order(StringComparer.Ordinal));

    private static string SortedPairs(WireReply reply) =>
        reply.Head
        + string.Concat(reply.Items.Chunk(2).Select(pair => string.Concat<WireReply>(pair)).Order(StringComparer.Ordinal));

    /// <summary>The reply without the content of its strings and scores.</summary>
    private static string Outline(WireReply reply) =>
        reply.Kind == ',' || (reply.Kind == '$' && reply.Number >= 0)
            ? $"{reply.Kind}"
            : reply.Head + string.Concat(reply.Items.Select(Outline));

    /// <summary>Each server rounds twice.</summary>
    private static bool AreNear(WireReply ours, WireReply theirs, double lag) =>
        ours.Number >= 0 && theirs.Number >= 0 && Math.Abs(ours.Number - theirs.Number) <= lag + 2;
}
