using Holdfast.Watching.Sampling;
using static System.FormattableString;

namespace Holdfast.Watching.Losses;

/// <summary>Many users have lost their sessions at once.</summary>
/// <param name="Example">The latest loss with the commonest cause.</param>
/// <param name="Kept">The sessions that were still found.</param>
internal sealed record MassLoss(Loss Example, int Database, long Lost, long Kept, long SinceMs)
{
    /// <summary>Why it may be harmless; null if it is not.</summary>
    public string? Doubt { get; init; }

    /// <summary>What is only inferred from silence never pages.</summary>
    public bool Pages => Doubt is null && Example.Cause != LossCause.ChangedCookies;

    public string Describe(long nowMs) =>
        Pages
            ? Invariant(
                $"Users were logged out: so far, about {Lost:N0} of {Lost + Kept:N0} sessions that were active. {DescribeCause(nowMs)}"
            )
            : Invariant($"About {Lost:N0} users may have been logged out. {DescribeCause(nowMs)} {Doubt}").TrimEnd();

    private string DescribeCause(long nowMs)
    {
        var (record, time) = (Example.Record!, Wording.Time(Example.Record?.AtMs ?? Example.AtMs, nowMs));
        var client = Example.Client is { Length: > 0 } address ? $"the client {address}" : "the application";
        return Example.Cause switch
        {
            LossCause.Flush =>
                $"{Wording.Flush(Database, record, nowMs)} Give that application's cache another database, and remove "
                    + "'redis.allow_flush: true' if you have set it.",
            LossCause.BulkDelete =>
                $"They were deleted in bulk at {time} by {record.By}. Look there for a job that clears keys by a pattern.",
            LossCause.ChangedPrefix =>
                $"At {time}, {client} looked for them under another key prefix, as {Example.Elsewhere!.Pattern}. They are still stored, so put "
                    + "the old prefix back before they expire.",
            LossCause.ChangedDatabase =>
                $"At {time}, {client} looked for them in database {Example.Elsewhere!.Shape.Database}. They are still "
                    + $"stored in database {Database}, so put that number back before they expire.",
            LossCause.ShortTtl => "They expired while their users were active, so their TTL"
                + (record.Seconds > 0 ? $" of {Wording.Duration(record.Seconds)}" : "")
                + $" is probably too short. Raise it in {client}.",
            LossCause.LostWrites when Example.IsDoubtful =>
                "They are gone before their expiry. The storage has lost writes, or another "
                    + "program has deleted them there: check its log.",
            LossCause.LostWrites =>
                "They are gone before their expiry, and no client has deleted them. The storage has probably lost "
                    + "writes in a restore or a failover: check its log.",
            LossCause.DroppedCookies =>
                $"Their reads failed or timed out around {time}, and then new sessions took their place. The "
                    + "framework has probably dropped its cookies: add its guard from docs/connect/frameworks.md.",
            LossCause.ChangedCookies =>
                $"No page has used them since about {time}, and new sessions took their place. A deployment "
                    + "may have changed the secret, name or domain of the cookie. Or these users have left, and others have come.",
        };
    }
}
