using Holdfast.Embedded;
using Holdfast.Embedded.Files;
using Holdfast.Embedded.Repair;
using Holdfast.Engines.Features;

namespace Holdfast.Engines.Embedded;

/// <summary>The repair of a data folder.</summary>
internal sealed class EmbeddedRepair(string path, TimeProvider time) : IRepair
{
    public string Target => Path.GetFullPath(path);

    public string? Run(Func<IReadOnlyList<(string Text, bool LosesWrites)>, bool> decide, CancellationToken cancellationToken)
    {
        try
        {
            using StoreRepair repair = new(path);
            var findings = repair
                .Examine(cancellationToken)
                .ConvertAll(damage => (damage.NoLaterThan(time.GetUtcNow()).ToString(), damage.Loss is not null));
            return findings.Count > 0 && decide(findings) ? repair.Apply(time.GetUtcNow(), cancellationToken) : null;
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
