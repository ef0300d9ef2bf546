namespace Holdfast.Acceptance.Released;

/// <summary>A clock that begins at a given time and runs at the real speed. Its timers are real.</summary>
internal sealed class ShiftedClock(DateTimeOffset start) : TimeProvider
{
    private readonly TimeSpan _shift = start - System.GetUtcNow();

    public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + _shift;
}
