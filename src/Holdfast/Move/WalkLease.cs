using System.Security.Cryptography;

namespace Holdfast.Move;

/// <summary>One process walks through the keys of a move at a time. Another takes over when the progress is no longer saved.</summary>
/// <remarks>The lease only saves work: a page that is copied twice changes nothing.</remarks>
internal sealed class WalkLease
{
    public const long TakeOverMs = 5_000;

    /// <summary>Before a walk is repeated, the process rests so many times as long as the walk took.</summary>
    public const int RestFactor = 20;

    public static TimeSpan SaveInterval { get; } = TimeSpan.FromSeconds(1);

    /// <summary>The name of this process in the saved progress.</summary>
    public string Process { get; } = RandomNumberGenerator.GetHexString(16);

    public bool MayWalk(string? holder, long savedAtMs, long nowMs) =>
        holder == Process || Math.Abs(nowMs - savedAtMs) > TakeOverMs;
}
