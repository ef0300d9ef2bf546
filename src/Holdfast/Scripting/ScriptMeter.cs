namespace Holdfast.Scripting;

/// <summary>Measures the time and the memory of one script on its thread, and ends the script at a limit.</summary>
/// <param name="becomeLong">Called once, when the script is no longer short. It may wait or throw.</param>
internal sealed class ScriptMeter(TimeProvider time, Action becomeLong)
{
    /// <summary>The instructions between two looks at the clock. One instruction may hash or compare a string of megabytes.</summary>
    public const int InstructionsPerCheck = 32;

    private const int StepsPerCheck = 4096;
    private const int ShortChecks = 1000;
    private const long ShortBytes = 8 * 1024 * 1024;

    /// <summary>No gap between two checks counts for more, so a machine that stood still does not fail a short script.</summary>
    private static readonly TimeSpan s_longestGap = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_shortTime = TimeSpan.FromMilliseconds(50);

    private long _checkedAt = time.GetTimestamp();
    private long _allocatedBefore = GC.GetAllocatedBytesForCurrentThread();
    private TimeSpan _elapsed;
    private long _checks;
    private long _steps;
    private bool _isLong;

    public long AllocatedBytes => GC.GetAllocatedBytesForCurrentThread() - _allocatedBefore;

    public void Check()
    {
        var now = time.GetTimestamp();
        var gap = time.GetElapsedTime(_checkedAt, now);
        _elapsed += gap < s_longestGap ? gap : s_longestGap;
        _checkedAt = now;
        _steps = 0;
        if (_elapsed > ScriptLimits.Time)
        {
            throw ScriptLimits.TooSlow();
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

    /// <summary>Takes back memory that another budget counts.</summary>
    public void Forgive(long bytes) => _allocatedBefore += bytes;

    private void BecomeLong()
    {
        if (!_isLong)
        {
            _isLong = true;
            becomeLong();
            _checkedAt = time.GetTimestamp();
        }
    }
}
