using Holdfast.Limiting;
using Holdfast.Protocols.Resp.Commands;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>Tells the status of an application that searches for its keys in a store that cannot list them.</summary>
/// <remarks>phpredis takes the refusal for the end of the list. The application then reports that it has ended all sessions.</remarks>
internal static class RefusedListings
{
    private const string Harm = "has failed to find its keys, so sessions that it wanted to end may still be valid";

    /// <summary>Call this for each command that has failed.</summary>
    public static void Note(Call call, Exception failure)
    {
        // A GUI on the application's machine has the same address. But it has written nothing, and asks for all keys.
        if (
            call.Command?.Name is "SCAN" or "KEYS"
            && failure is CommandException { Refusal: { Kind: RefusalKind.UnknownCommand } refusal }
            && (call.Client.WrittenTo is not null || HasPattern(call))
        )
        {
            call.Server.Sessions.Refusals.Writers.NoteRefused(call.Client.Address, refusal with { Harm = Harm });
        }
    }

    private static bool HasPattern(Call call) =>
        Enumerable
            .Range(1, call.Arguments.Count - 1)
            .Where(index => call.Command!.Name == "KEYS" || call.Arguments.Is(index - 1, "MATCH"u8))
            .Any(index => call.Arguments[index].Span.ContainsAnyExcept((byte)'*'));
}
