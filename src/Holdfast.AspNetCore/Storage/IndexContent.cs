namespace Holdfast.AspNetCore.Storage;

/// <summary>What a hash of the <see cref="LoginIndex"/> had at one moment.</summary>
/// <param name="Logins">Also the expired ones, and those of other sites.</param>
/// <param name="TakenOver">The ids of the logins that were old cookies, whether they have ended or not.</param>
/// <param name="Links">The owners of further indexes with logins of this user.</param>
/// <param name="TakeoverEnd">An expiry, and then a proof of each site that takes no old cookie of this user any more; null for none.</param>
internal sealed record IndexContent(
    string Owner,
    List<LoginRecord> Logins,
    HashSet<string> TakenOver,
    List<string> Links,
    string? TakeoverEnd
)
{
    public LoginRecord? Find(string id) => Logins.Find(record => record.Id == id);
}
