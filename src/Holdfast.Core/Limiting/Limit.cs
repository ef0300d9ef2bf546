using System.Diagnostics.Metrics;

namespace Holdfast.Limiting;

/// <summary>One setting of the section <c>limits</c>, with the count of what it has refused.</summary>
public sealed class Limit
{
    private readonly Counter<long> _hits;
    private readonly KeyValuePair<string, object?> _label;
    private long _refused;

    public Limit(string name, long most, Counter<long> hits, bool isOnlyWarning = false)
    {
        Setting = $"limits.{name}";
        Most = most;
        Refusal = new(RefusalKind.Limit, $"it is beyond {Setting} ({most})", "Raise that setting, if the application needs more.")
        {
            IsOnlyWarning = isOnlyWarning,
        };
        _hits = hits;
        _label = new("limit", name);
        hits.Add(0, _label); // alerts need a series that exists
    }

    /// <summary>The name in the configuration, for messages.</summary>
    public string Setting { get; }

    public long Most { get; }

    public Refusal Refusal { get; }

    public long Refused => Volatile.Read(ref _refused);

    /// <summary>Whether an amount is beyond the limit. The refusal is counted.</summary>
    public bool Refuses(long amount)
    {
        if (amount <= Most)
        {
            return false;
        }

        CountRefusal();
        return true;
    }

    /// <summary>For code that finds the excess by itself, such as a parser that must not buffer a long value.</summary>
    public void CountRefusal()
    {
        Interlocked.Increment(ref _refused);
        _hits.Add(1, _label);
    }
}
