using Holdfast.Operations;
using Holdfast.Proxy.Links;
using Holdfast.Redis.Protocol;

namespace Holdfast.Proxy.Relaying;

/// <summary>Tells a new link what the client has told its earlier ones.</summary>
internal static class Restoration
{
    private static readonly Arguments s_multi = Arguments.Of("MULTI");

    /// <summary>Returns false if the instance refuses the login, or something that needs it.</summary>
    /// <param name="queued">Null outside a transaction. If the instance refuses one of them, it spoils the transaction itself.</param>
    /// <exception cref="IOException">The link has ended.</exception>
    public static async Task<bool> TryRestoreAsync(
        this Link link,
        Handshake handshake,
        IReadOnlyList<Request>? queued,
        KnownScripts scripts,
        Subscribed? subscribed,
        CancellationToken cancellationToken
    )
    {
        // Each command that subscribes is a part of its own, because it is large.
        List<Arguments[]> parts =
        [
            [.. handshake.ToCommands()],
            .. subscribed?.ToCommands().Chunk(1) ?? [],
        ];
        parts[^1] = queued is null ? parts[^1] : [.. parts[^1], s_multi];
        foreach (var part in parts)
        {
            Array.ForEach(part, link.Add);
            if (!await AreAcceptedAsync(link, part.Length, cancellationToken))
            {
                return false;
            }
        }

        // In parts, because the instance reads no more commands while its replies are not read.
        for (var (next, added) = (0, 0); next < queued?.Count; added = 0)
        {
            for (; next < queued.Count && link.UnsentBytes < BufferBudget.ExemptBytes; (next, added) = (next + 1, added + 1))
            {
                link.Add(scripts.Expand(queued[next], link) ?? queued[next].Arguments);
            }

            await AreAcceptedAsync(link, added, cancellationToken);
        }

        return true;
    }

    private static async Task<bool> AreAcceptedAsync(Link link, int count, CancellationToken cancellationToken)
    {
        var areAccepted = true;
        for (var index = 0; index < count; index++)
        {
            areAccepted &= (await link.ReadAsync(cancellationToken)).Span[0] != '-';
        }

        return areAccepted;
    }
}
