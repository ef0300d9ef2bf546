using System.Runtime.InteropServices;

namespace Holdfast.Telemetry.Logging;

/// <summary>
/// Limits how often each text is logged in a second, and counts the rest. During an outage, every request logs the same line. The caller
/// passes the time.
/// </summary>
internal sealed class LogRateLimiter
{
    public const int LinesASecond = 50;
    public const int TextsASecond = 512;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (LogLevel Level, long Count)> _lines = new(StringComparer.Ordinal);
    private long _others;
    private long _second = long.MinValue;

    /// <summary>Returns true if the line may be logged.</summary>
    public bool Admit(string text, LogLevel level)
    {
        lock (_lock)
        {
            if (_lines.Count == TextsASecond && !_lines.ContainsKey(text))
            {
                _others++;
                return false;
            }

            ref var line = ref CollectionsMarshal.GetValueRefOrAddDefault(_lines, text, out _);
            line = (level, line.Count + 1);
            return line.Count <= LinesASecond;
        }
    }

    /// <summary>Starts a new second. Returns the texts that were suppressed in the last one, and how often.</summary>
    public IReadOnlyList<(string Text, LogLevel Level, long Count)> Collect(DateTimeOffset now)
    {
        lock (_lock)
        {
            var second = now.ToUnixTimeSeconds();
            if (second == _second)
            {
                return [];
            }

            List<(string, LogLevel, long)> heldBack =
            [
                .. _lines
                    .Where(line => line.Value.Count > LinesASecond)
                    .Select(line => (line.Key, line.Value.Level, line.Value.Count - LinesASecond)),
            ];
            if (_others > 0)
            {
                heldBack.Add(("Other texts", LogLevel.Warning, _others));
            }

            _lines.Clear();
            (_second, _others) = (second, 0);
            return heldBack;
        }
    }
}
