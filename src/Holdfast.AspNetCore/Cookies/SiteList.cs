using System.Security.Cryptography;
using System.Text;
using Holdfast.AspNetCore.Storage;
using Microsoft.AspNetCore.Authentication;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Finds the applications that share this site's cookies. Each stores its logins under its own name. Thread-safe.</summary>
/// <remarks>
/// Every application enters its names with a proof, which only those with the same keys can open. The server cannot, so these applications
/// also agree on a random group. A value has the expiry, the group, the names in Base64, and the proof.
/// </remarks>
/// <param name="ownNames">The name for new logins comes first.</param>
internal sealed class SiteList(LoginIndex index, string[] ownNames, Seals seals)
{
    /// <summary>An entry lasts longer than is needed, so that few logins must write it.</summary>
    private static readonly TimeSpan s_slack = TimeSpan.FromMinutes(15);

    /// <summary>A flush removes the entry, so a login trusts an earlier check only for this time.</summary>
    private static readonly TimeSpan s_trust = TimeSpan.FromSeconds(1);

    private readonly string _encodedNames = string.Join(
        ',',
        ownNames.Select(name => Base64UrlTextEncoder.Encode(Encoding.UTF8.GetBytes(name)))
    );
    private volatile Joined _joined = new(DateTimeOffset.MinValue, 0);

    public async Task<List<string>> ReadNamesAsync(CancellationToken cancellationToken)
    {
        var listed = (await ReadAsync(cancellationToken)).SelectMany(entry => entry.EncodedNames.Split(','));
        return [.. ownNames.Union(listed.Select(name => Encoding.UTF8.GetString(Base64UrlTextEncoder.Decode(name))))];
    }

    /// <summary>Keeps this application in the list for as long as a login lasts.</summary>
    public async Task JoinAsync(DateTimeOffset until)
    {
        var now = TimeProvider.System.GetTimestamp();
        if (_joined is var joined && joined.Until >= until && TimeProvider.System.GetElapsedTime(joined.CheckedAt, now) < s_trust)
        {
            return;
        }

        // Two applications that start together begin with two groups.
        var entries = await ReadAsync(CancellationToken.None);
        var group = entries.Select(entry => entry.Group).Min(StringComparer.Ordinal) ?? NewName();
        var own = entries.Where(entry => entry.EncodedNames == _encodedNames).MaxBy(entry => entry.Expires);
        if (own is null || own.Expires < until || own.Group != group)
        {
            own = new(own?.Field ?? NewName(), own?.Expires > until ? own.Expires : until + s_slack, group, _encodedNames);
            await index.AddSiteAsync(own.Field, own.Expires, $"{group} {_encodedNames} {seals.SealProof(_encodedNames)}");
        }

        _joined = new(own.Expires, now);
    }

    private static string NewName() => RandomNumberGenerator.GetHexString(16, lowercase: true);

    private async Task<List<Entry>> ReadAsync(CancellationToken cancellationToken) =>
        [
            .. from field in await index.ReadSitesAsync(cancellationToken)
            let parts = field.Value.Split(' ')
            where parts is [_, _, var names, var proof, ..] && seals.OpenProof(proof) == names
            select new Entry(field.Key, LoginRecord.ParseTime(parts[0]), parts[1], parts[2]),
        ];

    private sealed record Entry(string Field, DateTimeOffset Expires, string Group, string EncodedNames);

    private sealed record Joined(DateTimeOffset Until, long CheckedAt);
}
