using static System.FormattableString;

namespace Holdfast.Health;

/// <summary>Sizes in the answers for operators.</summary>
public static class ShortSize
{
    public static string Format(long bytes) =>
        bytes switch
        {
            < 1L << 10 => Invariant($"{bytes} bytes"),
            < 1L << 20 => Invariant($"{bytes / (double)(1L << 10):0.0} KiB"),
            < 1L << 30 => Invariant($"{bytes / (double)(1L << 20):0.0} MiB"),
            _ => Invariant($"{bytes / (double)(1L << 30):0.0} GiB"),
        };
}
