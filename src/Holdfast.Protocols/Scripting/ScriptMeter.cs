namespace Holdfast.Protocols.Scripting;

/// <summary>Measures the time and the memory of one script on its thread, and ends the script at a limit.</summary>
/// <remarks>
/// .NET counts allocations for each thread, so a script stays on one thread, and its garbage counts too. A script with very slow
/// instructions, such as arithmetic on a string of megabytes, can overrun its time by some seconds.
/// </remarks>
/// <param name="becomeLong">Called once, when the script is no longer short. It may wait or throw.</param>
public sealed class ScriptMeter(TimeProvider time, Action becomeLong)
{
    private const int StepsPerCheck = 4096;
    private const int ForgivenGaps = 2;
    private const int ShortChecks = 1000;
    private const long ShortBytes = 8 * 1024 * 1024;

    /// <summary>The first gaps that are longer count only as this, so a machine that stood still does not fail a script.</summary>
    private static readonly TimeSpan s_longestGap = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_shortTime = TimeSpan.FromMilliseconds(50);

    private long _checkedAt = time.GetTimestamp();
    private long _allocatedBefore = GC.GetAllocatedBytesForCurrentThread();
    private TimeSpan _elapsed;
    private long _checks;
    private long _steps;
    private int _longGaps;
    private bool _isLong;
    private bool _isStorageSlow;

    /// <summary>Blocks the script's thread until a command has completed; null for an ordinary wait.</summary>
    public Action<Task>? Suspend { get; init; }

    public long AllocatedBytes => GC.GetAllocatedBytesForCurrentThread() - _allocatedBefore;

    /// <summary>Fewer when strings can be large, because one instruction may hash, compare or parse a whole string.</summary>
    public int InstructionsPerCheck => AllocatedBytes > ShortBytes ? 4 : 32;

    public void Check()
    {
        var now = time.GetTimestamp();
        var gap = time.GetElapsedTime(_checkedAt, now);
        _elapsed += gap > s_longestGap && ++_longGaps <= ForgivenGaps ? s_longestGap : gap;
        _checkedAt = now;
        _steps = 0;
        if (_elapsed > ScriptLimits.Time)
        {
            throw _isStorageSlow ? ScriptLimits.StorageTooSlow() : ScriptLimits.TooSlow();
        }

        if ((++_checks > ShortChecks && _elapsed > s_shortTime) || _elapsed > ScriptLimits.Time / 2)
        {
            BecomeLong();
        }

        Reserve(0);
    }

    /// <summary>Counts work in a loop of a library function. A step is about one character or one item.</summary>
    public void Step(int steps = 1)
    {
        _steps += steps;
        if (_steps >= StepsPerCheck)
        {
            Check();
        }
    }

    /// <summary>Call this before an allocation whose size the script chooses.</summary>
    public void Reserve(long bytes)
    {
        var total = AllocatedBytes + bytes;
        if (total > ScriptLimits.AllocatedBytes)
        {
            throw ScriptLimits.TooLarge();
        }

        if (total > ShortBytes)
        {
            BecomeLong();
        }
    }

    public void ReserveText(long length) => Reserve(length * sizeof(char));

    /// <summary>Waits for a command of the script. If that takes long, the script is not to blame for its time.</summary>
    public T Wait<T>(ValueTask<T> command)
    {
        var began = time.GetTimestamp();
        if (Suspend is not null)
        {
            var running = command.AsTask();
            Suspend(running);
            command = new(running);
        }

        var result = Blocking.Wait(command);
        _isStorageSlow |= time.GetElapsedTime(began) > s_longestGap;
        return result;
    }

    /// <summary>Takes back memory that another budget counts.</summary>
    public void Forgive(long bytes) => _allocatedBefore += bytes;

    /// <summary>Call this before long work that cannot be interrupted.</summary>
    public void BecomeLong()
    {
        if (!_isLong)
        {
            _isLong = true;
            becomeLong();
            _checkedAt = time.GetTimestamp();
        }
    }
}
