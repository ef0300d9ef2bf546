using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary><c>MEMORY USAGE</c>, with which an operator finds the large keys.</summary>
internal static class MemoryCommands
{
    private static readonly Subcommands s_memory = new(
        [new("USAGE", -3, MeasureAsync)],
        "DOCTOR MALLOC-STATS PURGE STATS",
        "INFO memory and Holdfast's own metrics have the memory of the process."
    );

    public static readonly Command[] Rows =
    [
        new("MEMORY", -2, Keys.AfterSubcommand, Operation.Read, s_memory.RunAsync) { Subcommands = s_memory },
    ];

    /// <summary>The bytes of the name and of the encoded value. The size is known exactly, so SAMPLES is only checked.</summary>
    private static async ValueTask<Reply> MeasureAsync(Call call)
    {
        var arguments = call.Arguments;
        for (var index = 3; index < arguments.Count; index += 2)
        {
            if (!arguments.Is(index, "SAMPLES"u8) || index + 1 == arguments.Count || call.IntegerAt(index + 1) < 0)
            {
                throw Errors.Syntax();
            }
        }

        return await call.Transaction.ReadAsync(call.Key) is { } value
            ? Reply.Integer(call.NameOfKey(0).Length + value.TotalSize)
            : Reply.Null;
    }
}
