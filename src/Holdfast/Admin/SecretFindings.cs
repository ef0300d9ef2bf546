using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Naming;
using Holdfast.Storage;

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
        if (secrets?.Report is { Locked: > 0 and var locked })
        {
            var cause = $"Holdfast cannot read {ListingFindings.Keys(locked)}, because this instance lacks their secret.";
            var remedy = !secrets.HasSecret
                ? $"Put the file of {ValueSecrets.Setting} back"
                : $"Add the earlier secret to {ValueSecrets.Setting} as a further line";
            var text =
                $"{cause} Recognized sessions are served. {remedy}, and restart. "
                + "If the secret is lost for good, run 'holdfast sessions drop-locked'.";
            yield return new(Impact.ClientsFail, text) { PublicText = cause };
        }

        foreach (var warning in secrets is null ? [] : ListWarnings(secrets))
        {
            yield return new(Impact.Warning, warning);
        }
    }

    private static IEnumerable<string> ListWarnings(SecretUpkeep secrets)
    {
        if (secrets.WaitsForPeers)
        {
            yield return $"New values do not get the first secret of {ValueSecrets.Setting}, because another instance lacks it, "
                + "or did so in the last ten minutes. Give all instances this version and the same file.";
        }

        if (secrets.Report is { WithoutSecret: > 0 and var unsealed })
        {
            yield return $"The secret of the storage does not protect {ListingFindings.Keys(unsealed)} yet. Each gets it at its next use. "
                + "The sessions of version 0.7 need none, but count until they are saved or expire.";
        }

        if (secrets.Report is { OfOlderSecret: > 0 and var older })
        {
            yield return $"Keep the older lines of {ValueSecrets.Setting} for {ListingFindings.Keys(older)}. "
                + "Each gets the present secret at its next use.";
        }
        else if (secrets.HasUnusedSecrets)
        {
            yield return $"No key needs the older lines of {ValueSecrets.Setting} any more. "
                + "Remove them when all instances say so, but keep a copy for your older backups.";
        }
    }
}
