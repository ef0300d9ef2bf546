using Holdfast.Limiting;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Proxy.Links;

namespace Holdfast.Proxy.Relaying;

/// <summary>Tells a new link what the client has told its earlier ones.</summary>
internal static class Restoration
{
    private static readonly Arguments s_multi = Arguments.Of("MULTI");

    /// <summary>Returns false if the instance refuses the login, or something that needs it.</summary>
    /// <param name="queued">Null outside a transaction. If the instance refuses one of them, it spoils the transaction itself.</param>
    /// <param name="loseDatabase">Called if the store lacks a database that the proxy has granted during an outage.</param>
    /// <exception cref="IOException">The link has ended.</exception>
    public static async Task<bool> TryRestoreAsync(
        this Link link,
        Handshake handshake,
        IReadOnlyList<RelayedCommand>? queued,
        KnownScripts scripts,
        Subscribed? subscribed,
        CancellationToken cancellationToken,
        Action? loseDatabase = null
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
            var areAccepted = true;
            foreach (var command in part)
            {
                var reply = await link.ReadAsync(cancellationToken);
                if (
                    loseDatabase is not null
                    && queued is null or []
                    && RefusedSelect.IsSelect(command)
                    && reply.Span.StartsWith("-ERR"u8)
                )
                {
                    loseDatabase();
                }
                else
                {
                    areAccepted &= reply.Span[0] != '-';
                }
            }

            if (!areAccepted)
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

            for (; added > 0; added--)
            {
                await link.ReadAsync(cancellationToken);
            }
        }

        return true;
    }
}
