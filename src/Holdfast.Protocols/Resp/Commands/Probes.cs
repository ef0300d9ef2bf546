using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Resp.Commands;

/// <summary>What client libraries send by themselves, and work without. The error is no refusal: an alert for it would never end.</summary>
internal static class Probes
{
    /// <summary>StackExchange.Redis looks for its channel about a new primary, and for its key that names the primary.</summary>
    public static bool Include(Arguments arguments) =>
        arguments.WordAt(0) switch
        {
            "SUBSCRIBE" or "PUBLISH" => arguments.Is(1, "__Booksleeve_MasterChanged"u8),
            "GET" => arguments.Is(1, "__Booksleeve_TieBreak"u8),
            _ => false,
        };

    /// <summary>The same error without its refusal, if the command is a probe.</summary>
    public static CommandException Quieten(CommandException error, Arguments arguments) =>
        Include(arguments) ? new(error.Message, error.Outcome) : error;
}
