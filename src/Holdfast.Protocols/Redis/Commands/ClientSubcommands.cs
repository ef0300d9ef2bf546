using System.Text;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary><c>CLIENT</c>: what a connection says and learns about itself.</summary>
internal static class ClientSubcommands
{
    private const int LongestName = 1024;

    public static Subcommands Table { get; } =
        new(
            [
                new("ID", 2, call => Reply.Integer(call.Client.Id)),
                new("GETNAME", 2, call => call.Client.Name is { } name ? Reply.String(name) : Reply.Null),
                new("SETNAME", 3, SetName),
                new("SETINFO", 4, SetInfo),
                new("INFO", 2, ClientListing.Info),
                new("LIST", -2, ClientListing.List),
                new("KILL", -3, ClientListing.Kill),
                new("TRACKING", -3, Track),
            ],
            "CACHING GETREDIR NO-EVICT PAUSE REPLY TRACKINGINFO UNBLOCK UNPAUSE",
            "Turn that off in the client or the tool."
        );

    /// <summary>Returns null for the empty name. A name has no spaces, because they separate the fields of <c>CLIENT INFO</c>.</summary>
    /// <param name="what">For the error.</param>
    public static string? ParseName(ReadOnlySpan<byte> name, string what = "Client names")
    {
        if (name.ContainsAnyExceptInRange((byte)'!', (byte)'~'))
        {
            throw new CommandException($"ERR {what} cannot contain spaces, newlines or special characters.");
        }

        if (name.Length > LongestName)
        {
            throw OperationException.Beyond(
                $"the name of a client or its library may have at most {LongestName} bytes",
                "Shorten it in the application."
            );
        }

        return name.IsEmpty ? null : Encoding.ASCII.GetString(name);
    }

    /// <summary>With OPTIN, the client caches nothing until it sends a <see cref="CachingRequest"/>. valkey-go sends this at each connect.</summary>
    private static Reply Track(Call call) =>
        Enumerable
            .Range(2, call.Arguments.Count - 2)
            .Select(call.Arguments.WordAt)
            .Where(word => word != "NOLOOP")
            .ToList() switch
        {
            ["OFF"] or ["ON", "OPTIN"] => Reply.Ok,
            ["ON", ..] => throw CachingRequest.Error(isOnlyWarning: true),
            _ => throw Errors.Syntax(),
        };

    private static Reply SetName(Call call)
    {
        call.Client.Name = ParseName(call.Arguments[2].Span);
        return Reply.Ok;
    }

    private static Reply SetInfo(Call call)
    {
        var text = call.Arguments[3].Span;
        switch (call.Arguments.WordAt(2))
        {
            case "LIB-NAME":
                call.Client.LibraryName = ParseName(text, "lib-name");
                return Reply.Ok;
            case "LIB-VER":
                call.Client.LibraryVersion = ParseName(text, "lib-ver");
                return Reply.Ok;
            default:
                throw new CommandException($"ERR Unrecognized option '{UnknownCommands.Printable(call.Arguments[2].Span)}'");
        }
    }
}
