using System.Net;
using System.Text;
using Holdfast.Messaging;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Move.Old;

/// <summary>
/// What a move asks the old store through a <see cref="RespClient"/>. The library behind <see cref="OldConnection"/> cannot serve
/// subscribers: it keeps no order between channels, and queues messages without a limit.
/// </summary>
internal static class OldCommands
{
    private const int KeepAliveSeconds = 5;

    /// <summary>Connects and logs in.</summary>
    /// <exception cref="IOException">That has failed.</exception>
    public static async Task<RespClient> LogInAsync(EndPoint server, OldLogin login, CancellationToken cancellationToken)
    {
        var tls = login.Tls?.OptionsFor(server is DnsEndPoint named ? named.Host : ((IPEndPoint)server).Address.ToString());
        var (stream, _) = await Dialer.ConnectAsync(server, tls, KeepAliveSeconds, cancellationToken);
        RespClient client = new(stream, new(Subscriber.MaxQueuedBytes));
        try
        {
            if (login.ReadPassword() is { } password)
            {
                await client.RunAsync(
                    login.User is null ? ["AUTH", password] : ["AUTH", login.User, password],
                    cancellationToken
                );
            }

            return client;
        }
        catch
        {
            client.Dispose();
            throw;
        }
    }

    /// <summary>Returns null if the store does not have the setting.</summary>
    public static async Task<string?> ReadSettingAsync(
        this RespClient client,
        string name,
        CancellationToken cancellationToken
    ) =>
        ReplyScanner.ItemsOf(await client.RunAsync(["CONFIG", "GET", name], cancellationToken)) is [_, var value]
            ? Encoding.UTF8.GetString(ReplyScanner.StringIn(value).GetValueOrDefault().Span)
            : null;

    /// <inheritdoc cref="ReadSuccessAsync"/>
    public static Task<ReadOnlyMemory<byte>> RunAsync(this RespClient client, string[] words, CancellationToken cancellationToken)
    {
        client.Add(new Arguments([.. words.Select(word => (ReadOnlyMemory<byte>)Encoding.UTF8.GetBytes(word))]));
        return client.ReadSuccessAsync(cancellationToken);
    }

    /// <summary>Returns the next reply or message. It is valid until the next read.</summary>
    /// <exception cref="IOException">The connection has ended, or the reply is an error.</exception>
    public static async Task<ReadOnlyMemory<byte>> ReadSuccessAsync(this RespClient client, CancellationToken cancellationToken)
    {
        try
        {
            var reply = await client.ReadAsync(cancellationToken);

            // Only the code, because the rest of an error can name a channel.
            return reply.Span[0] == '-'
                ? throw new RefusedException(Encoding.Latin1.GetString(reply.Span[1..reply.Span.IndexOfAny(" \r"u8)]))
                : reply;
        }
        catch (IOException) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellationToken);
        }
    }

    /// <summary>The old store has answered with an error, so another attempt would not help.</summary>
    internal sealed class RefusedException(string code) : IOException($"it has answered with the error {code}");
}
