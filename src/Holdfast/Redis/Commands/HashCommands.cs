using System.Buffers;
using System.Text;
using Holdfast.Operations;
using Holdfast.Redis.Protocol;
using Holdfast.Sessions;

namespace Holdfast.Redis.Commands;

/// <summary>
/// The one hash that Holdfast has: the three fields of .NET's distributed cache. They are stored as they arrive, <c>$6 absexp $2 -1 …</c>,
/// with a line end after each part.
/// </summary>
internal static class HashCommands
{
    public static readonly Command[] Rows =
    [
        new("HMSET", -3, Keys.First, Operation.Write, SetAsync),
        new("HMGET", -3, Keys.First, Operation.Read, GetAsync),
    ];

    private static async ValueTask<Reply> SetAsync(Call call)
    {
        var arguments = call.Arguments;
        if (arguments.Count != 8 || !arguments.Is(2, "absexp"u8) || !arguments.Is(4, "sldexp"u8) || !arguments.Is(6, "data"u8))
        {
            throw new CommandException(
                "ERR HMSET needs the fields absexp, sldexp and data of .NET's distributed cache, in this order"
            );
        }

        ArrayBufferWriter<byte> value = new(arguments[7].Length + 128);
        for (var index = 2; index < arguments.Count; index++)
        {
            new RespWriter(value, isResp3: false).Write(Reply.String(arguments[index]));
        }

        // An EXPIRE with the sliding expiration follows. It then finds the right expiry and does not write the value again.
        var seconds = (Lives.NumberOf(arguments[5]) ?? 0) / TimeSpan.TicksPerSecond;
        var isSliding = seconds > 0 && seconds <= call.Sessions.Limits.LifeSeconds.Most;
        var life = isSliding ? new SessionTtl((int)seconds).WithMargin : call.Sessions.DefaultLife;
        await call.WriteAsync(call.Key, value.WrittenMemory, life, Precondition.None);
        return Reply.Ok;
    }

    private static async ValueTask<Reply> GetAsync(Call call)
    {
        var replies = new Reply[call.Arguments.Count - 2];
        if (await call.ReadAsync(call.Key) is not { } value)
        {
            return Reply.Array(replies);
        }

        ReadOnlyMemory<byte> stored = (byte[])[.. "*6\r\n"u8, .. value.Copy()];
        if (new RespReader(int.MaxValue).Read(ref stored, out var fields) != RespResult.Command || !stored.IsEmpty)
        {
            throw new CommandException("WRONGTYPE the value of this key was not written with HMSET");
        }

        for (var asked = 0; asked < replies.Length; asked++)
        {
            for (var field = 0; field < fields.Count; field += 2)
            {
                if (Ascii.EqualsIgnoreCase(fields[field].Span, call.Arguments[asked + 2].Span))
                {
                    replies[asked] = Reply.String(fields[field + 1]);
                }
            }
        }

        return Reply.Array(replies);
    }
}
