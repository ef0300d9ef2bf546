using Xunit;

namespace Holdfast.Storage.Tests;

/// <summary>A renewed entry ends between the time that was asked for and a tenth later.</summary>
public sealed class SessionTtlTests
{
    private const int Cases = 200_000;

    [Fact]
    public void After_a_renewal_the_entry_ends_as_asked_or_up_to_a_tenth_later()
    {
        Random random = new(1);
        for (int i = 0; i < Cases; i++)
        {
            int asked = AnyTtl(random);
            double stored = AnyTtl(random) - random.NextDouble(); // seconds until the entry expires
            if (random.Next(2) == 0)
            {
                stored = asked * (0.95 + (random.NextDouble() * 0.2)); // near the limits
            }

            SessionTtl ttl = new(asked);
            int secondsLeft = Math.Max(1, (int)Math.Ceiling(stored));
            double after = ttl.IsMetBy(secondsLeft) ? stored : ttl.WithMargin.Seconds;

            Assert.True(after >= asked && after <= (asked * 1.1) + 2, $"asked {asked}, stored {stored}, after the renewal {after}");
        }
    }

    [Fact]
    public void A_client_that_renews_with_every_request_writes_once_in_a_tenth_of_the_time()
    {
        foreach (int asked in new[] { 60, 1_440, 86_400 })
        {
            SessionTtl ttl = new(asked);
            int expiry = asked;
            int writes = 0;
            for (int now = 1; now <= asked; now++)
            {
                if (!ttl.IsMetBy(expiry - now))
                {
                    expiry = now + ttl.WithMargin.Seconds;
                    writes++;
                }
            }

            Assert.InRange(writes, 9, 12);
        }
    }

    [Fact]
    public void An_entry_that_never_expires_meets_only_never()
    {
        Assert.True(SessionTtl.Never.IsMetBy(0));
        Assert.False(SessionTtl.Never.IsMetBy(SessionTtl.MaxSeconds));
        Assert.False(new SessionTtl(SessionTtl.MaxSeconds).IsMetBy(0));
        Assert.True(SessionTtl.Never.WithMargin.IsNever);
    }

    [Fact]
    public void No_renewal_exceeds_the_longest_time_to_live()
    {
        Random random = new(2);
        for (int i = 0; i < Cases; i++)
        {
            int asked = AnyTtl(random);
            Assert.InRange(new SessionTtl(asked).WithMargin.Seconds, asked, SessionTtl.MaxSeconds);
        }

        Assert.Equal(SessionTtl.MaxSeconds, new SessionTtl(SessionTtl.MaxSeconds).WithMargin.Seconds);
    }

    /// <summary>From a second to the maximum, as many short ones as long ones.</summary>
    private static int AnyTtl(Random random) => (int)Math.Exp(random.NextDouble() * Math.Log(SessionTtl.MaxSeconds));
}
