using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Repair;
using Holdfast.Engines.Features;
using Holdfast.Storage;

namespace Holdfast.Engines.Embedded;

/// <summary>The repair of a data folder.</summary>
internal sealed class EmbeddedRepair(string path, TimeProvider time) : IRepair
{
    public string Target => Path.GetFullPath(path);

    public RepairResult? Run(RecoveryChoice choice, Func<RepairFindings, bool> decide, CancellationToken cancellationToken)
    {
        try
        {
            using StoreRepair repair = new(path) { Choice = choice };
            var damage = repair.Examine(cancellationToken);
            RepairFindings findings = new(
                damage.ConvertAll(one => one.NoLaterThan(time.GetUtcNow()).ToString()),
                LosesWrites: damage.Exists(one => one.Loss is not null),
                repair.FindDoubt(time.GetUtcNow())
            );
            return damage.Count > 0 && decide(findings)
                ? new(repair.Apply(time.GetUtcNow(), cancellationToken), repair.Removed)
                : null;
        }
        catch (StoreOpenException refusal)
        {
            throw new IOException(refusal.Message, refusal);
        }
        catch (Exception failure) when (failure.IsDiskError())
        {
            var remedy =
                failure is UnauthorizedAccessException
                    ? "Run it as root, or as the user of the server."
                    : IoErrorAdvice.RemedyFor(failure.Message);
            throw new IOException(
                $"the repair has failed, and deleted no file of the store: {failure.SafeReason().TrimEnd('.')}. {remedy}".TrimEnd(),
                failure
            );
        }
    }
}
