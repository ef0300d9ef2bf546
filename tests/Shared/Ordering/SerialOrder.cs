namespace Holdfast.Testing.Ordering;

/// <summary>Searches for an order in which an empty <see cref="PlainRedis"/> gives the replies of a history.</summary>
/// <remarks>
/// The search is that of Wing and Gong (1993), with Lowe's cache (2017). The order keeps real time, and each connection's order for
/// each key. A refused request has no effect. Other clients must never read a save that has undone a later logout.
/// </remarks>
internal sealed class SerialOrder
{
    /// <summary>A save that a logout overtakes by this much was held up.</summary>
    private readonly TimeSpan _clearlyLater;
    private readonly List<Exchange> _history;
    private readonly List<Exchange> _steps;

    /// <summary>For each step, one bit for each step that must come before it.</summary>
    private readonly UInt128[] _predecessors;
    private readonly HashSet<(UInt128 Placed, string State)> _tried = [];

    private SerialOrder(List<Exchange> history, TimeSpan clearlyLater)
    {
        _clearlyLater = clearlyLater;
        var lostAttempts = history
            .Where(exchange => exchange.MayHaveRunTwice)
            .Select((exchange, index) => exchange with { Client = ~index, Reply = null });
        (_history, _steps) = (history, [.. history.Where(exchange => !exchange.IsRefused), .. lostAttempts]);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(_steps.Count, 128);
        _predecessors = new UInt128[_steps.Count];
        for (var later = 0; later < _steps.Count; later++)
        {
            for (var earlier = 0; earlier < _steps.Count; earlier++)
            {
                _predecessors[later] |= MustPrecede(earlier, later) ? UInt128.One << earlier : 0;
            }
        }
    }

    /// <param name="history">In the order of sending.</param>
    /// <param name="checksLogouts">False where a logout may leave no tombstone, or the machine decides how long a request travels.</param>
    public static bool Explains(List<Exchange> history, bool checksLogouts = true) =>
        new SerialOrder(history, checksLogouts ? TimeSpan.FromMilliseconds(100) : TimeSpan.MaxValue).CanComplete(
            placed: 0,
            new()
        );

    private bool MustPrecede(int earlier, int later)
    {
        var (first, second) = (_steps[earlier], _steps[later]);
        return first.AnsweredAt < second.SentAt
            || (earlier < later && first.Client == second.Client && first.Request.SharesKeyWith(second.Request));
    }

    /// <summary>Returns the logged-out keys that this step would save again as the next step.</summary>
    private IEnumerable<string> KeysUndoneBy(Exchange step, UInt128 placed) =>
        step.Request.Keys.Where(key =>
            step.Request.Saves(key)
            && _steps
                .Where((_, index) => (placed & (UInt128.One << index)) != 0)
                .Any(other => other.SentAt - step.SentAt > _clearlyLater && LogsOut(other, key))
        );

    /// <summary>A delete is no logout if its own pipeline saves the key again, or if its transaction has read that the key is missing.</summary>
    private bool LogsOut(Exchange exchange, string key) =>
        exchange.HasRunWhole
        && exchange.Request.Deletes(key)
        && exchange.Reply != "*2 $-1 :0"
        && (exchange.Request.Flushes || !PipelinedBehind(exchange).Any(later => later.Saves(key)));

    private IEnumerable<Request> PipelinedBehind(Exchange exchange) =>
        from later in _history.SkipWhile(other => !ReferenceEquals(other, exchange)).Skip(1)
        where later.Client == exchange.Client && later.SentAt < exchange.AnsweredAt
        select later.Request;

    private bool CanComplete(UInt128 placed, PlainRedis redis)
    {
        if (!_tried.Add((placed, redis.ToString())))
        {
            return false;
        }

        foreach (var (index, step) in _steps.Index())
        {
            var next = placed | (UInt128.One << index);
            if (next == placed || (_predecessors[index] & ~placed) != 0)
            {
                continue;
            }

            var after = redis.Copy();
            var reply = after.Run(step.Request, step.Client, [.. KeysUndoneBy(step, placed)]);
            if (
                (step.Reply is null && CanComplete(next, redis))
                || (reply is not null && (step.Reply ?? reply) == reply && CanComplete(next, after))
            )
            {
                return true;
            }
        }

        return (int)UInt128.PopCount(placed) == _steps.Count;
    }
}
