using Holdfast.Operations;
using Holdfast.Redis.Protocol;

namespace Holdfast.Redis.Commands;

/// <summary>The commands with which tools look at the server.</summary>
internal static class ServerCommands
{
    public static readonly Command[] Rows = [new("INFO", -1, Keys.None, Operation.None, Info, Traits.Plain)];

    private static Reply Info(Call call) => Reply.String($"# Server\r\nholdfast_version:{BuildInfo.Version.Split('+')[0]}\r\n");
}
