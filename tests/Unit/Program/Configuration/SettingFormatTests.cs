using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Tests.Configuration;

public sealed class SettingFormatTests
{
    [Theory]
    [InlineData("0", 0)]
    [InlineData("100", 100)]
    [InlineData("1_00", 100)]
    public void Whole_numbers_are_decimal(string text, int value)
    {
        Assert.Null(SettingFormat.Integer(0, 100).Read(Entry(text), out var read));
        Assert.Equal(value, read);
    }

    [Theory]
    [InlineData("")]
    [InlineData("-1")]
    [InlineData("101")]
    [InlineData("010", ": a leading zero can mean an octal number, so remove it")]
    [InlineData("0x10")]
    [InlineData("+1")]
    [InlineData("1.0")]
    [InlineData("1e1")]
    [InlineData(" 1")]
    [InlineData("_1")]
    [InlineData("1_")]
    [InlineData("-")]
    [InlineData("٣")]
    [InlineData("99999999999999999999999")]
    public void What_is_none_or_lies_outside_is_refused(string text, string cause = "")
    {
        var format = SettingFormat.Integer(0, 100);

        Assert.Equal("a whole number from 0 to 100", format.Description);
        Assert.Equal($", found '{text}'{cause}", format.Read(Entry(text), out _));
    }

    [Theory]
    [InlineData("0", 0, "0")]
    [InlineData("1024", 1024, "1KiB")]
    [InlineData("1KiB", 1024, "1KiB")]
    [InlineData("256 MiB", 256L << 20, "256MiB")]
    [InlineData("3GiB", 3L << 30, "3GiB")]
    [InlineData("1TiB", 1L << 40, "1TiB")]
    [InlineData("1025", 1025, "1025")]
    [InlineData("1MB", 1_000_000, "1000000")]
    [InlineData("256Mi", 256L << 20, "256MiB")]
    [InlineData("1mib", 1L << 20, "1MiB")]
    [InlineData("1.5GiB", 3L << 29, "1536MiB")]
    public void Bytes_are_a_number_or_one_with_a_unit(string text, long value, string shown)
    {
        var format = SettingFormat.Bytes(0, 1L << 40);

        Assert.Null(format.Read(Entry(text), out var read));
        Assert.Equal(value, read);
        Assert.Equal(shown, format.Format(read));
    }

    [Theory]
    [InlineData("1M")]
    [InlineData("1.5")]
    [InlineData("1MiB1KiB")]
    [InlineData("MiB")]
    [InlineData("-1KiB")]
    [InlineData("1,5MiB")]
    [InlineData("2TiB")]
    [InlineData("9223372036854775807TiB")]
    public void Other_amounts_are_refused(string text) => Assert.NotNull(SettingFormat.Bytes(0, 1L << 40).Read(Entry(text), out _));

    [Theory]
    [InlineData("0s", 0, "0s")]
    [InlineData("100ms", 100, "100ms")]
    [InlineData("5s", 5_000, "5s")]
    [InlineData("1m", 60_000, "1m")]
    [InlineData("90s", 90_000, "90s")]
    [InlineData("60000ms", 60_000, "1m")]
    [InlineData("1h", 3_600_000, "1h")]
    [InlineData("1m30s", 90_000, "90s")]
    [InlineData("1.5s", 1_500, "1500ms")]
    [InlineData("2 minutes", 120_000, "2m")]
    [InlineData("0", 0, "0s")]
    public void Times_carry_their_unit(string text, int milliseconds, string shown)
    {
        var format = SettingFormat.Duration(TimeSpan.Zero, TimeSpan.FromHours(1));

        Assert.Null(format.Read(Entry(text), out var read));
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), read);
        Assert.Equal(shown, format.Format(read));
    }

    [Theory]
    [InlineData("5")]
    [InlineData("s")]
    [InlineData("-5s")]
    [InlineData("1d")]
    [InlineData("0.5ms")]
    [InlineData("30s1m")]
    [InlineData("1m30")]
    [InlineData("1M")]
    [InlineData("61m")]
    [InlineData("9223372036854775807h")]
    [InlineData("00:00:05")]
    public void Other_times_are_refused(string text) =>
        Assert.NotNull(SettingFormat.Duration(TimeSpan.Zero, TimeSpan.FromHours(1)).Read(Entry(text), out _));

    private static SettingEntry Entry(string text) => new("x", 1, TextKind.Plain, text);
}
