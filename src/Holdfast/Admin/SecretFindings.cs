using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Naming;
using Holdfast.Sessions;

namespace Holdfast.Admin;

/// <summary>Findings about the secrets that lie outside the data. A start goes on without them, because sessions need none.</summary>
internal static class SecretFindings
{
    /// <summary>Call this at the start, because the store reads the files only then.</summary>
    /// <param name="dataFolder">Null for a storage without one.</param>
    public static List<Finding> OfFiles(HoldfastOptions options, string? dataFolder)
    {
        List<Finding> findings = [];
        if (StorageSecret.Read(options.SecretFile, dataFolder).Problem is { } problem)
        {
            findings.Add(new(Impact.AtRisk, $"{ValueSecrets.Setting}: {problem}. Mend that, and restart."));
        }

        if (options.ListingKeyFile is { } file && ListingSecret.IsLost(file))
        {
            var text = $"{ListingSecret.Setting}: {file} is missing or empty, so SCAN and KEYS fail. Put it back, and restart.";
            findings.Add(new(Impact.AtRisk, text));
        }

        return findings;
    }

    public static IEnumerable<Finding> Of(SecretUpkeep? secrets)
    {
        if (secrets is { Locked: > 0 and var locked })
        {
            yield return new(
                Impact.ClientsFail,
                $"Holdfast cannot read {ListingFindings.Keys(locked)}, because {ValueSecrets.Setting} lacks their secret. "
                    + "Recognized sessions are served. Add the earlier secret to that file as a further line, and restart. "
                    + "If the secret is lost for good, run 'holdfast sessions drop-locked'."
            );
        }

        if (secrets is { WaitsForPeers: true })
        {
            yield return new(
                Impact.Warning,
                $"New values do not get the secret of {ValueSecrets.Setting}, because another instance lacks it. "
                    + "Give all instances this version and the same file."
            );
        }
    }
}
