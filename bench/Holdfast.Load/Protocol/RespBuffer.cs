using System.Buffers;
using System.Globalization;

namespace Holdfast.Load.Protocol;

/// <summary>Commands or replies in the protocol of Redis, written into memory that is used again.</summary>
internal sealed class RespBuffer
{
    private const int DigitsMax = 20;

    private readonly ArrayBufferWriter<byte> _bytes = new();

    public ReadOnlySpan<byte> Bytes => _bytes.WrittenSpan;

    public void Clear() => _bytes.ResetWrittenCount();

    public RespBuffer Array(int items) => Line("*"u8, items);

    public RespBuffer Integer(long number) => Line(":"u8, number);

    public RespBuffer Missing() => Line("$"u8, -1);

    public RespBuffer Ok() => Raw("+OK\r\n"u8);

    public RespBuffer Text(ReadOnlySpan<byte> text) => Line("$"u8, text.Length).Raw(text).Raw("\r\n"u8);

    public RespBuffer Text(long number) => Text(Digits(number, stackalloc byte[DigitsMax]));

    private RespBuffer Line(ReadOnlySpan<byte> kind, long number) =>
        Raw(kind).Raw(Digits(number, stackalloc byte[DigitsMax])).Raw("\r\n"u8);

    private RespBuffer Raw(ReadOnlySpan<byte> bytes)
    {
        _bytes.Write(bytes);
        return this;
    }

    private static Span<byte> Digits(long number, Span<byte> room)
    {
        _ = number.TryFormat(room, out var length, provider: CultureInfo.InvariantCulture);
        return room[..length];
    }
}
