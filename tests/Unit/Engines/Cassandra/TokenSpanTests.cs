using Holdfast.Engines.Cassandra.Atomic;
using Xunit;

namespace Holdfast.Engines.Cassandra.Tests;

public sealed class TokenSpanTests
{
    [Fact]
    public void Failures_narrow_a_scan_and_it_still_ends_soon()
    {
        TokenSpan span = new();
        Assert.Equal(long.MaxValue, span.LastAfter(long.MinValue));
        for (var failures = 0; failures < 100; failures++)
        {
            span.NoteFailure();
        }

        var queries = 0;
        for (var token = long.MinValue; token != long.MaxValue && queries < 1_000; queries++)
        {
            token = span.LastAfter(token);
            span.NoteSuccess();
        }

        Assert.InRange(queries, 100, 400);
    }
}
