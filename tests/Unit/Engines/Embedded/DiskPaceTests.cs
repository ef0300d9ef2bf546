using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests;

public sealed class DiskPaceTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly DiskPace _pace;

    public DiskPaceTests() => _pace = new(_time);

    [Fact]
    public void Reads_stay_only_after_many_quick_ones_and_leave_after_a_few_slow_ones()
    {
        Assert.False(_pace.IsQuick);

        Read(count: 1_000, microseconds: 10);
        Read(count: 1, microseconds: 5_000);
        Assert.True(_pace.IsQuick);

        Read(count: 4, microseconds: 5_000);
        Assert.False(_pace.IsQuick);

        Read(count: 32, microseconds: 10);
        Assert.True(_pace.IsQuick);
    }

    [Fact]
    public void Reads_leave_while_a_write_hangs()
    {
        Read(count: 1_000, microseconds: 10);

        _pace.BeginWrite();
        Assert.True(_pace.IsQuick);
        _time.Advance(TimeSpan.FromMilliseconds(100));
        Assert.False(_pace.IsQuick);

        _pace.EndWrite();
        Assert.True(_pace.IsQuick);
    }

    private void Read(int count, int microseconds)
    {
        for (var read = 0; read < count; read++)
        {
            var began = _pace.BeginRead();
            _time.Advance(TimeSpan.FromMicroseconds(microseconds));
            _pace.EndRead(began);
        }
    }
}
