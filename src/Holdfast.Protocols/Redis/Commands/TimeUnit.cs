namespace Holdfast.Protocols.Redis.Commands;

/// <summary>How an argument gives the end of a life.</summary>
internal readonly record struct TimeUnit(int Milliseconds, bool IsFromNow)
{
    public static TimeUnit Seconds => new(1000, IsFromNow: true);

    public static TimeUnit Millis => new(1, IsFromNow: true);

    public static TimeUnit UnixSeconds => new(1000, IsFromNow: false);

    public static TimeUnit UnixMillis => new(1, IsFromNow: false);
}
