using Holdfast.Storage;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Clock;

/// <summary>
/// The clock for removing expired entries. Reads use the wall clock, because their mistakes end when the clock is corrected. A
/// removal is final, so it uses <see cref="ConfirmedTime"/>. Every thread may read it, and one may change it.
/// </summary>
internal sealed class ExpiryClock(string folder, TimeProvider time)
{
    private readonly Guid _boot = Platform.Current.ReadBootId(); // if it is unknown, every start counts as a boot
    private volatile ClockRecord _last = new(ConfirmedTime.Unknown(time.GetUtcNow()), Guid.Empty, time.GetTimestamp());

    /// <summary>The file that carries the confirmed time over a restart.</summary>
    public string Path { get; } = System.IO.Path.Combine(folder, "CLOCK");

    /// <summary>For so long, compaction leaves an expired entry, so that its key event can be sent. Thread-safe.</summary>
    public TimeSpan Retention { get; set; }

    /// <summary>The same, so that a read can tell that the entry has expired. Thread-safe.</summary>
    public TimeSpan History { get; set; }

    /// <inheritdoc cref="ConfirmedTime.Confirms" path="/summary"/>
    public bool IsConfirmed => _last is var last && last.Time.Confirms(time.GetElapsedTime(last.Timestamp), time.GetUtcNow());

    /// <summary>Starts the clock of a new store.</summary>
    public void Trust() => _last = new ClockRecord(ConfirmedTime.Trusting(time.GetUtcNow()), _boot, time.GetTimestamp());

    /// <summary>Continues from the file. If it is missing or damaged, the time stays unknown.</summary>
    public void Load()
    {
        if (Read() is not { } saved)
        {
            return;
        }

        // The steady clock also runs while Holdfast is stopped, but begins anew at each boot.
        long now = time.GetTimestamp();
        bool isSameBoot = _boot != Guid.Empty && saved.Boot == _boot && saved.Timestamp <= now;
        _last = isSameBoot ? saved : saved with { Timestamp = now };
        Advance();
    }

    /// <summary>Compares the wall clock with the steady clock.</summary>
    public void Advance()
    {
        long now = time.GetTimestamp();
        _last = new ClockRecord(_last.Time.Advance(time.GetElapsedTime(_last.Timestamp, now), time.GetUtcNow()), _boot, now);
    }

    /// <summary>
    /// Overwrites the file in place, which works on a full disk. There is no sync: an older record only delays removals.
    /// </summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public void Save()
    {
        using FileStream file = Platform.Current.OpenPrivateFile(
            Path,
            new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.Write }
        );
        file.Write(_last.ToBytes());
        file.SetLength(file.Position);
    }

    /// <inheritdoc cref="ConfirmedTime.CertainMs"/>
    public long CertainMs()
    {
        ClockRecord last = _last;
        return last.Time.CertainMs(time.GetElapsedTime(last.Timestamp), time.GetUtcNow());
    }

    /// <summary>Compaction may drop the entries that expired up to this time.</summary>
    public long DroppableMs() => CertainMs() - (long)Math.Max(Retention.TotalMilliseconds, History.TotalMilliseconds);

    private ClockRecord? Read()
    {
        try
        {
            return ClockRecord.Parse(File.ReadAllBytes(Path));
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return null; // sessions can be served without it
        }
    }
}
