using System.Buffers;
using System.Buffers.Text;

namespace Holdfast.Protocols.Resp.Protocol;

/// <summary>Writes replies.</summary>
/// <param name="isResp3">Whether the client asked for version 3 of the protocol. Version 3 writes missing values, maps and sets differently.</param>
public readonly struct RespWriter(IBufferWriter<byte> output, bool isResp3)
{
    public void Write(in Reply reply)
    {
        switch (reply.Kind)
        {
            case ReplyKind.Null:
                output.Write(isResp3 ? "_\r\n"u8 : "$-1\r\n"u8);
                break;
            case ReplyKind.NullArray:
                output.Write(isResp3 ? "_\r\n"u8 : "*-1\r\n"u8);
                break;
            case ReplyKind.Status:
                WriteLine('+', reply.Bytes.Span);
                break;
            case ReplyKind.Error:
                WriteLine('-', reply.Bytes.Span);
                break;
            case ReplyKind.Boolean when isResp3:
                WriteLine('#', reply.Number == 0 ? "f"u8 : "t"u8);
                break;
            case ReplyKind.Integer or ReplyKind.Boolean:
                WriteNumber(':', reply.Number);
                break;
            case ReplyKind.Double or ReplyKind.BigNumber when isResp3:
                WriteLine(reply.Kind == ReplyKind.Double ? ',' : '(', reply.Bytes.Span);
                break;
            case ReplyKind.String or ReplyKind.Double or ReplyKind.BigNumber:
                WriteString('$', reply.Bytes.Span);
                break;
            case ReplyKind.Verbatim:
                WriteString(isResp3 ? '=' : '$', reply.Bytes.Span[(isResp3 ? 0 : "txt:".Length)..]);
                break;
            case ReplyKind.Map when isResp3:
                WriteItems('%', reply.Items.Length / 2, reply.Items);
                break;
            case ReplyKind.Set when isResp3:
                WriteItems('~', reply.Items.Length, reply.Items);
                break;
            case ReplyKind.Push when isResp3:
                WriteItems('>', reply.Items.Length, reply.Items);
                break;
            case ReplyKind.Sequence:
                WriteAll(reply.Items);
                break;
            default:
                WriteItems('*', reply.Items.Length, reply.Items);
                break;
        }
    }

    private void WriteString(char marker, ReadOnlySpan<byte> bytes)
    {
        WriteNumber(marker, bytes.Length);
        var room = output.GetSpan(bytes.Length + 2); // at once, so that the output does not grow in steps
        bytes.CopyTo(room);
        "\r\n"u8.CopyTo(room[bytes.Length..]);
        output.Advance(bytes.Length + 2);
    }

    private void WriteItems(char marker, int count, Reply[] items)
    {
        WriteNumber(marker, count);
        WriteAll(items);
    }

    private void WriteAll(Reply[] items)
    {
        foreach (var item in items)
        {
            Write(item);
        }
    }

    /// <summary>A line end in the text becomes a space, so that it cannot pass for another reply.</summary>
    private void WriteLine(char marker, ReadOnlySpan<byte> text)
    {
        var line = output.GetSpan(text.Length + 3);
        line[0] = (byte)marker;
        text.Replace(line[1..], (byte)'\r', (byte)' ');
        line.Slice(1, text.Length).Replace((byte)'\n', (byte)' ');
        "\r\n"u8.CopyTo(line[(text.Length + 1)..]);
        output.Advance(text.Length + 3);
    }

    private void WriteNumber(char marker, long value)
    {
        var line = output.GetSpan(24);
        line[0] = (byte)marker;
        Utf8Formatter.TryFormat(value, line[1..], out var digits);
        "\r\n"u8.CopyTo(line[(digits + 1)..]);
        output.Advance(digits + 3);
    }
}
