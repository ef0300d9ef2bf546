using Holdfast.Configuration;
using Holdfast.Engines.Embedded.Tests;
using Holdfast.Storage;
using Holdfast.Tests.Frameworks;
using Holdfast.Tests.Health;
using Holdfast.Transactions;
using Holdfast.Watching;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Watching;

public sealed class HttpRenewalTests
{
    /// <summary>The name of the key says nothing. Only its value tells whether it is a session.</summary>
    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    public async Task The_watch_over_users_sees_the_value_of_a_GET(bool renews, bool isSession)
    {
        using DataFolder folder = new();
        using MeasuredMeters meters = new();
        FakeTimeProvider time = new(TimeProvider.System.GetUtcNow());
        await using var store = folder.Open(time);
        var service = TestService.Create(new HoldfastOptions().Sessions, store, meters, time);
        SessionKey key = new("q7Xk2Lm9Zr4Tb8Wn1Vc6Hd3Jf5Gs0PaY"u8.ToArray());
        var value = isSession ? SampleValues.Of("express").Text : "cached"u8.ToArray();
        await service.WriteAsync(key, new(value), new SessionTtl(7200), Condition.Always);

        for (var page = 1; page <= 4; page++)
        {
            time.Advance(TimeSpan.FromSeconds(10));
            var entry = (await service.ReadAsync(key)).Entry!.Value;
            if (renews)
            {
                await service.RenewServedAsync(key, entry, new(7200));
            }
            else
            {
                entry.Value.Dispose();
            }
        }

        Assert.Equal(isSession, ((UserWatch)service.Users).Sample.Find(key) is not null);
    }
}
