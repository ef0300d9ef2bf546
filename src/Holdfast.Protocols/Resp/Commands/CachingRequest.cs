using Holdfast.Limiting;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Resp.Commands;

/// <summary>Keeps one client from caching a reply. Holdfast sends no invalidations, so a cached session would outlast its logout.</summary>
/// <remarks>
/// valkey-go sends <c>CLIENT CACHING YES</c> together with the read that it wants to cache. It ignores an error to the first command, and
/// caches the reply to the second. So that read is refused too, or all reads of its transaction.
/// </remarks>
public sealed class CachingRequest
{
    private static readonly Refusal s_refusal = new(
        RefusalKind.UnknownCommand,
        "it wants to cache replies, but a cached session would outlast its logout",
        "Turn client-side caching off. In valkey-go and rueidis, set DisableCache."
    );

    private bool _isOpen;

    /// <param name="isOnlyWarning">True for an error that the client heeds, so that it may go on without a cache.</param>
    public static CommandException Error(bool isOnlyWarning = false) =>
        new(
            $"ERR Holdfast allows no client-side caching. {s_refusal.Remedy}",
            refusal: s_refusal with
            {
                IsOnlyWarning = isOnlyWarning,
            }
        );

    /// <summary>Whether a command must get <see cref="Error"/>.</summary>
    public bool Blocks(CommandSpec? command, Arguments arguments) =>
        command is not null
        && (
            (_isOpen && (command.Keys.From > 0 || command.Name.StartsWith("EVAL", StringComparison.Ordinal)))
            || Opens(command, arguments)
        );

    /// <summary>Call this for each command that has got the error.</summary>
    public void NoteBlocked(CommandSpec command, Arguments arguments, bool isInTransaction) =>
        _isOpen = isInTransaction || Opens(command, arguments);

    /// <summary>Call this when a transaction ends.</summary>
    public void End() => _isOpen = false;

    private static bool Opens(CommandSpec command, Arguments arguments) =>
        command.Name == "CLIENT" && arguments.Is(1, "CACHING"u8) && arguments.Is(2, "YES"u8);
}
