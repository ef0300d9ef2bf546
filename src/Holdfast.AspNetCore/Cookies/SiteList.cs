using System.Security.Cryptography;
using System.Text;
using Holdfast.AspNetCore.Storage;
using Microsoft.AspNetCore.Authentication;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Finds the applications that share this site's cookies. Each stores its logins under its own name. Thread-safe.</summary>
/// <remarks>
/// Every application enters its name with a proof, which only those with the same keys can open. A value has the expiry, the name in
/// Base64, and the proof. <c>holdfast sessions end --user</c> reads the names too.
/// </remarks>
internal sealed class SiteList(LoginIndex index, string ownName, Seals seals)
{
    /// <summary>An entry lasts longer than is needed, so that few logins must write it.</summary>
    private static readonly TimeSpan s_slack = TimeSpan.FromMinutes(15);

    /// <summary>A flush removes the entry, so a login trusts an earlier check only for this time.</summary>
    private static readonly TimeSpan s_trust = TimeSpan.FromSeconds(1);

    private volatile Joined _joined = new(DateTimeOffset.MinValue, 0);

    /// <summary>Returns this application's name first.</summary>
    public async Task<List<string>> ReadNamesAsync(CancellationToken cancellationToken) =>
        [.. (await ReadAsync(cancellationToken)).Select(entry => entry.Name).Prepend(ownName).Distinct()];

    /// <summary>Keeps this application in the list for as long as a login lasts.</summary>
    public async Task JoinAsync(DateTimeOffset until)
    {
        var now = TimeProvider.System.GetTimestamp();
        if (_joined is var joined && joined.Until >= until && TimeProvider.System.GetElapsedTime(joined.CheckedAt, now) < s_trust)
        {
            return;
        }

        var own = (await ReadAsync(CancellationToken.None)).Where(entry => entry.Name == ownName).MaxBy(entry => entry.Expires);
        if (own is null || own.Expires < until)
        {
            own = new(own?.Field ?? RandomNumberGenerator.GetHexString(16, lowercase: true), ownName, until + s_slack);
            var name = Base64UrlTextEncoder.Encode(Encoding.UTF8.GetBytes(ownName));
            await index.AddSiteAsync(own.Field, own.Expires, $"{name} {seals.SealProof(ownName)}");
        }

        _joined = new(own.Expires, now);
    }

    private async Task<IEnumerable<Entry>> ReadAsync(CancellationToken cancellationToken) =>
        from field in await index.ReadSitesAsync(cancellationToken)
        let parts = field.Value.Split(' ')
        let name = parts is [_, _, var proof, ..] ? seals.OpenProof(proof) : null
        where name is not null
        select new Entry(field.Key, name, LoginRecord.ParseTime(parts[0]));

    private sealed record Entry(string Field, string Name, DateTimeOffset Expires);

    private sealed record Joined(DateTimeOffset Until, long CheckedAt);
}
