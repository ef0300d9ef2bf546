using System.Text;
using Holdfast.Move.Old;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Move.Checks;

/// <summary>How an old store lets clients connect. Providers often forbid the questions.</summary>
internal sealed record OldClientRules
{
    /// <summary>Those other than <c>default</c>; null if the store does not tell.</summary>
    public IReadOnlyList<AclUser>? Users { get; init; } = [];

    /// <summary>Its <c>timeout</c>; 0 for none, and if the store does not tell.</summary>
    public int IdleSeconds { get; init; }

    public bool HasTlsPort { get; init; }

    public static async Task<OldClientRules> ReadAsync(OldStore old, CancellationToken late)
    {
        OldClientRules rules = new() { Users = null };
        try
        {
            using var link = await OldCommands.LogInAsync((await old.ConnectAsync()).Server, old.Login, late);
            rules = new() { Users = await ReadUsersAsync(link, late) };
            return rules with
            {
                IdleSeconds = int.TryParse(await link.ReadSettingAsync("timeout", late), out var seconds) ? seconds : 0,
                HasTlsPort = await link.ReadSettingAsync("tls-port", late) is not (null or "0"),
            };
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            return rules;
        }
    }

    private static async Task<List<AclUser>?> ReadUsersAsync(RespClient link, CancellationToken late)
    {
        try
        {
            return ReplyScanner
                .ItemsOf(await link.RunAsync(["ACL", "LIST"], late))
                ?.Select(line => AclUser.Parse(Encoding.UTF8.GetString(ReplyScanner.StringIn(line).GetValueOrDefault().Span)))
                .OfType<AclUser>()
                .Where(user => user.Name != "default")
                .ToList();
        }
        catch (OldCommands.RefusedException)
        {
            return null;
        }
    }
}
