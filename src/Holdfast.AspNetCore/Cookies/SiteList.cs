using System.Security.Cryptography;
using System.Text;
using Holdfast.AspNetCore.Storage;
using Microsoft.AspNetCore.Authentication;
using static System.FormattableString;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Finds the applications that share this site's cookies. Each stores its logins under its own name. Thread-safe.</summary>
/// <remarks>
/// Every application enters its names with a proof, which only those with the same keys can open. The server cannot, so these applications
/// also agree on a random group. A value has the expiry, the group, the names in Base64, the proof, and the end of the takeover of
/// old cookies. Version 0.7 neither reads nor writes that end.
/// </remarks>
/// <param name="ownNames">The name for new logins comes first.</param>
/// <param name="cookieAge">The scheme's <c>ExpireTimeSpan</c>.</param>
internal sealed class SiteList(LoginIndex index, string[] ownNames, Seals seals, TimeSpan cookieAge)
{
    /// <summary>An entry lasts longer than is needed, so that few logins must write it.</summary>
    private static readonly TimeSpan s_slack = TimeSpan.FromMinutes(15);

    /// <summary>A flush removes the entry, so a login trusts an earlier check only for this time.</summary>
    private static readonly TimeSpan s_trust = TimeSpan.FromSeconds(1);

    private readonly string _encodedNames = string.Join(
        ',',
        ownNames.Select(name => Base64UrlTextEncoder.Encode(Encoding.UTF8.GetBytes(name)))
    );
    private volatile Joined _joined = new(DateTimeOffset.MinValue, 0, IsStored: false, DateTimeOffset.MaxValue);

    public async Task<List<string>> ReadNamesAsync(CancellationToken cancellationToken)
    {
        var listed = (await ReadAsync(cancellationToken)).SelectMany(entry => entry.EncodedNames.Split(','));
        return [.. ownNames.Union(listed.Select(name => Encoding.UTF8.GetString(Base64UrlTextEncoder.Decode(name))))];
    }

    /// <summary>Keeps this application in the list for as long as a login lasts.</summary>
    public Task JoinAsync(DateTimeOffset until) =>
        _joined is var joined && joined.Until >= until && TimeProvider.System.GetElapsedTime(joined.CheckedAt) < s_trust
            ? Task.CompletedTask
            : RejoinAsync(until);

    /// <summary>True until one cookie age after the site's first start, unless the store has been emptied since.</summary>
    public async Task<bool> IsTakeoverOpenAsync()
    {
        if (index.Now < _joined.TakeoverEnd)
        {
            await RejoinAsync(LoginIndex.ExpiryAfter(index.Now, cookieAge));
        }

        return index.Now < _joined.TakeoverEnd;
    }

    private async Task RejoinAsync(DateTimeOffset until)
    {
        var (before, checkedAt) = (_joined, TimeProvider.System.GetTimestamp());

        // Two applications that start together begin with two groups.
        var entries = await ReadAsync(CancellationToken.None);
        var group = entries.Select(entry => entry.Group).Min(StringComparer.Ordinal) ?? NewName();
        var own = entries.Where(entry => entry.EncodedNames == _encodedNames).MaxBy(entry => entry.Expires);

        // A store that has lost the entry has also lost which old cookies were logged out. So none may begin a login any more.
        var wasEmptied = own is null && before.IsStored && before.Until > index.Now + s_slack;
        var ownEnd = wasEmptied ? DateTimeOffset.UnixEpoch : LoginIndex.ExpiryAfter(index.Now, cookieAge);
        var end = entries.Select(entry => entry.TakeoverEnd).Append(_joined.TakeoverEnd).Append(ownEnd).Min();
        var isStored = own is not null;
        if (own is null || own.Expires < until || own.Group != group || own.TakeoverEnd > end)
        {
            own = new(own?.Field ?? NewName(), own?.Expires > until ? own.Expires : until + s_slack, group, _encodedNames, end);
            var text = Invariant($"{group} {_encodedNames} {seals.SealProof(_encodedNames)} {end.ToUnixTimeMilliseconds()}");
            isStored = await index.TryAddSiteAsync(own.Field, own.Expires, text);
        }

        // Another request may have found an earlier end meanwhile.
        _joined = new(own.Expires, checkedAt, isStored, _joined.TakeoverEnd is var known && known < end ? known : end);
    }

    private static string NewName() => RandomNumberGenerator.GetHexString(16, lowercase: true);

    private async Task<List<Entry>> ReadAsync(CancellationToken cancellationToken) =>
        [
            .. from field in await index.ReadSitesAsync(cancellationToken)
            let parts = field.Value.Split(' ')
            where parts is [_, _, var names, var proof, ..] && seals.OpenProof(proof) == names
            let takeoverEnd = parts is [_, _, _, _, var end, ..] ? LoginRecord.ParseTime(end) : DateTimeOffset.MaxValue
            select new Entry(field.Key, LoginRecord.ParseTime(parts[0]), parts[1], parts[2], takeoverEnd),
        ];

    private sealed record Entry(
        string Field,
        DateTimeOffset Expires,
        string Group,
        string EncodedNames,
        DateTimeOffset TakeoverEnd
    );

    /// <param name="IsStored">False if a full store has refused the entry.</param>
    private sealed record Joined(DateTimeOffset Until, long CheckedAt, bool IsStored, DateTimeOffset TakeoverEnd);
}
