using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Storage;

namespace Holdfast.Records;

/// <summary>The value of <see cref="RecordFamilies.StorageId"/>, by which a proxy tells one storage from another.</summary>
/// <remarks>
/// It is stored as <c>ID</c> or <c>ID@TIME</c>. Instances of 0.7.0 report the whole text as the id, so an acceptance also reaches the
/// proxies through them.
/// </remarks>
/// <param name="Id">Random. Backups and repairs keep it.</param>
/// <param name="AcceptedAtMs">When an operator last ran <c>holdfast accept-storage</c> on this storage; 0 for never.</param>
public sealed record StorageIdentity(string Id, long AcceptedAtMs = 0)
{
    /// <summary>An acceptance must reach a proxy that was down, but must not cover a mistake that is made months later.</summary>
    private const long AcceptanceMs = TimeSpan.MillisecondsPerDay;

    public static StorageIdentity Draw() => new(RandomNumberGenerator.GetHexString(16, lowercase: true));

    public static StorageIdentity Parse(string text) =>
        text.Split('@') is [var id, var time] && long.TryParse(time, CultureInfo.InvariantCulture, out var acceptedAtMs)
            ? new(id, acceptedAtMs)
            : new(text);

    /// <summary>Tells all proxies to use this storage, even if they know another one.</summary>
    /// <exception cref="StoreFailedException">The storage has failed.</exception>
    public static Task<StorageIdentity> AcceptAsync(IEntryStore store, CancellationToken cancellationToken) =>
        new RecordStore(store).UpdateAsync<StorageIdentity>(
            RecordFamilies.StorageId.Key,
            record =>
            {
                var before = record.Bytes is null ? Draw() : Parse(Encoding.ASCII.GetString(record.Bytes));
                var accepted = before with { AcceptedAtMs = store.NowMs };
                var put = record.Replace(Encoding.ASCII.GetBytes(accepted.ToString()), endsAtMs: 0);
                return (accepted, put with { MayUseDiskReserve = true });
            },
            cancellationToken
        );

    /// <summary>Whether an operator has lately chosen this storage, and has done so after any choice of the known one.</summary>
    public bool Replaces(StorageIdentity known, long nowMs) =>
        Id != known.Id && AcceptedAtMs > known.AcceptedAtMs && nowMs - AcceptedAtMs < AcceptanceMs;

    public override string ToString() => AcceptedAtMs == 0 ? Id : FormattableString.Invariant($"{Id}@{AcceptedAtMs}");
}
