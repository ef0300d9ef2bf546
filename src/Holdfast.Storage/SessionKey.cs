namespace Holdfast.Storage;

/// <summary>
/// The name of one session: the percent-decoded path segment of a request, as UTF-8 bytes.
/// </summary>
/// <remarks>
/// <para>A key is a credential: anyone who has the key can act as its user. Therefore <see cref="ToString"/> does not return the
/// key.</para>
/// <para>The bytes are borrowed, not copied. The caller must not change them until the store's task has completed. A store that needs the
/// bytes for longer must copy them.</para>
/// </remarks>
public readonly record struct SessionKey
{
    private readonly INamedRequest? _request;

    /// <summary>Takes the key's bytes, without a copy.</summary>
    /// <param name="utf8">Valid UTF-8, or what <see cref="Databases"/> makes. At least one byte.</param>
    /// <param name="request">The request that uses the key. It is not part of the key.</param>
    /// <exception cref="ArgumentException"><paramref name="utf8"/> is empty.</exception>
    public SessionKey(ReadOnlyMemory<byte> utf8, INamedRequest? request = null)
    {
        if (utf8.IsEmpty)
        {
            throw new ArgumentException("A session key has at least one byte.", nameof(utf8));
        }

        Utf8 = utf8;
        _request = request;
    }

    /// <summary>Identifies the request in log lines; null for calls by the service itself. Comparisons of keys ignore it.</summary>
    /// <remarks>The id is created only when a line is written, so successful requests have no cost.</remarks>
    public string? RequestId => _request?.Id;

    /// <summary>The key's bytes; empty only for <c>default</c>, which no store accepts.</summary>
    public ReadOnlyMemory<byte> Utf8 { get; }

    /// <summary>Returns this key with the request of another, so that the log lines of a record name the request that needs it.</summary>
    public SessionKey WithRequestOf(in SessionKey other) => new(Utf8, other._request);

    /// <summary>True when both keys are the same sequence of bytes.</summary>
    public bool Equals(SessionKey other) => Utf8.Span.SequenceEqual(other.Utf8.Span);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        HashCode hash = default;
        hash.AddBytes(Utf8.Span);
        return hash.ToHashCode();
    }

    /// <summary>Returns a fixed text instead of the key, so that no log, metric or message can contain the key.</summary>
    public override string ToString() => "(session key)";
}

/// <summary>How long an entry lives, in whole seconds; zero means that it never expires.</summary>
/// <param name="Seconds">Zero or more, at most <see cref="MaxSeconds"/>.</param>
public readonly record struct SessionTtl(int Seconds)
{
    /// <summary>Twenty years: the longest time to live that Cassandra takes (its <c>MAX_TTL</c>).</summary>
    public const int MaxSeconds = 20 * 365 * 24 * 60 * 60;

    /// <summary>An entry that never expires.</summary>
    public static SessionTtl Never => default;

    /// <summary>The life up to an end, rounded up, and at least a second. The end 0 stands for never.</summary>
    public static SessionTtl Until(long endsAtMs, long nowMs) =>
        endsAtMs == 0 ? Never : new((int)Math.Clamp(((endsAtMs - nowMs - 1) / 1000) + 1, 1, int.MaxValue));

    /// <summary>The end of this life if it begins now; 0 for never.</summary>
    public long EndFrom(long nowMs) => IsNever ? 0 : nowMs + (Seconds * 1000L);

    /// <summary>True when the entry never expires.</summary>
    public bool IsNever => Seconds == 0;

    /// <summary>
    /// The time to live that a renewal writes: a tenth longer than asked for, rounded up. A client that renews a session with each request
    /// then causes a write only after that tenth has passed.
    /// </summary>
    public SessionTtl WithMargin => new((int)Math.Min(Seconds + ((Seconds + 9L) / 10), MaxSeconds));

    /// <summary>
    /// True if an entry already ends as a renewal with this time to live asks: after it, and at most a tenth later. Otherwise the renewal
    /// writes <see cref="WithMargin"/>.
    /// </summary>
    /// <param name="secondsLeft">As <see cref="SessionValue.TtlSecondsLeft"/> returns it: rounded up, zero for an entry that never expires.</param>
    public bool IsMetBy(int secondsLeft)
    {
        if (IsNever || secondsLeft == 0)
        {
            return IsNever && secondsLeft == 0;
        }

        int surelyLeft = secondsLeft - 1;
        return surelyLeft >= Seconds && surelyLeft <= WithMargin.Seconds;
    }
}
