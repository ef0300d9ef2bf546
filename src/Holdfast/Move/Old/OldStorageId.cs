using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Storage;

namespace Holdfast.Move.Old;

/// <summary>Asks an old Holdfast for the id of its storage, in the way that a proxy does.</summary>
internal static class OldStorageId
{
    /// <summary>Returns null if the server does not tell, as a proxy and the releases up to 0.3.0 do not.</summary>
    /// <exception cref="StoreFailedException">The server has not answered.</exception>
    public static async Task<string?> ReadAsync(OldStore old, TimeSpan timeout, CancellationToken stopping)
    {
        using CancellationTokenSource late = new(timeout, old.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stopping);
        try
        {
            using var link = await OldCommands.LogInAsync((await old.ConnectAsync()).Server, old.Login, either.Token);
            link.Add(ProxyProtocol.Hello(RandomNumberGenerator.GetHexString(ProxyProtocol.NameLength, lowercase: true)));
            await link.ReadSuccessAsync(either.Token);
            link.Add(ProxyProtocol.Probe);
            var reply = await link.ReadSuccessAsync(either.Token);
            return InstanceReport.Parse((ReplyScanner.StringIn(reply) ?? reply).Span).Storage;
        }
        catch (Exception refusal) when (refusal is OldCommands.RefusedException or JsonException)
        {
            return null;
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException && !stopping.IsCancellationRequested)
        {
            throw new StoreFailedException($"{old.Name} has not told the id of its storage");
        }
    }
}
