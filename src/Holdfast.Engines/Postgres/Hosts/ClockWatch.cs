namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>Measures the clocks of the hosts and of this machine, lets the <see cref="StoreClock"/> vote, and reports a wrong one.</summary>
/// <remarks><see cref="Note"/> needs the lock of the <see cref="Election"/>.</remarks>
internal sealed class ClockWatch
{
    private readonly DatabaseClock[] _hosts;
    private readonly bool[] _isLocal;
    private readonly DatabaseClock _own;
    private readonly Func<TimeSpan> _now;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    /// <param name="now">The steady clock, which has just started.</param>
    public ClockWatch(int hosts, Func<TimeSpan> now, TimeProvider time, ILogger logger)
    {
        long guessMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        (_now, _time, _logger, _own, _isLocal) = (now, time, logger, new(guessMs), new bool[hosts]);
        _hosts = [.. Enumerable.Range(0, hosts).Select(_ => new DatabaseClock(guessMs))];
        Time = new(guessMs);
    }

    public StoreClock Time { get; }

    /// <summary>Which clock is wrong, and what to do about it, in sentences. Null if all clocks agree.</summary>
    public string? Warning { get; private set; }

    /// <summary>Takes the time in a host's answer, which the election has got already.</summary>
    public void Note(Election election, int host, double clockMs, (TimeSpan From, TimeSpan To) readAt, bool isLocal)
    {
        _hosts[host].Note(clockMs, readAt.From, readAt.To);
        _isLocal[host] = isLocal;
        (int Index, HostReport Report)[] answering =
        [
            .. election
                .Hosts.Index()
                .Where(one => one.Item.Answer is not null)
                .OrderBy(one => one.Item.State != HostState.Primary),
        ];
        if (answering is not [{ Report: { State: HostState.Primary } primary }, ..])
        {
            return;
        }

        TimeSpan before = _now();
        _own.Note(_time.GetUtcNow().ToUnixTimeMilliseconds(), before, _now());
        Time.Vote(
            [
                .. answering
                    .DistinctBy(one => one.Report.Answer!.StartedAt)
                    .Select(one => _hosts[one.Index].Read(one.Report.Address.ToString()) with { IsLocal = _isLocal[one.Index] }),
            ],
            _own.Read(ClockReading.OwnName),
            primary.Answer!.Markers?.PrimaryAheadMs,
            isComplete: election.Hosts.All(one => one.State != HostState.Connecting),
            _now()
        );
        string? warning = Describe();
        if (warning is not null && Warning is null)
        {
            _logger.ClockWrong(warning);
        }
        else if (warning is null && Warning is not null)
        {
            _logger.ClocksAgree();
        }

        Warning = warning;
    }

    private string? Describe()
    {
        string[] wrong =
        [
            .. from clock in Time.Deviations
            where clock.AheadMs != 0
            let owner = clock.Name == ClockReading.OwnName ? "this instance's machine" : clock.Name
            select $"The clock of {owner} is {Math.Abs(clock.AheadMs) / 1000} s {(clock.AheadMs > 0 ? "ahead" : "behind")}.",
        ];
        if (wrong.Length == 0)
        {
            return null;
        }

        string minutes = $"{StoreClock.LongestUnconfirmed.TotalMinutes} minutes";
        string effect = (Time.PrimaryAheadMs, Time.IsConfirmed) switch
        {
            (0, true) => "Sessions expire by the primary's clock.",
            (0, false) => $"Sessions follow this step. If it was a correction, this warning ends after {minutes}.",
            (_, true) => "Sessions expire by the other clocks.",
            (_, false) =>
                $"Holdfast ignores this step for {minutes}. If the new time is right, a restart makes Holdfast follow it at once.",
        };
        return $"{string.Join(' ', wrong)} {effect} Compare 'date -u' on all machines, and fix the time service of the wrong one.";
    }
}
