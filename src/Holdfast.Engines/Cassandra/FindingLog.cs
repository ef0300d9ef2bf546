namespace Holdfast.Engines.Cassandra;

/// <summary>Logs each finding when it begins, and one line when none is left. Not thread-safe.</summary>
internal sealed class FindingLog(ILogger logger)
{
    // A figure near its limit comes and goes. Its finding is logged again only after this time without it.
    private static readonly TimeSpan s_quietFor = TimeSpan.FromMinutes(10);

    private readonly Dictionary<(Check Check, string Subject), TimeSpan> _lastSeen = [];
    private bool _isNothingLogged;

    public void Write(IReadOnlyList<Finding> findings, TimeSpan now)
    {
        foreach (Finding finding in findings)
        {
            if (!_lastSeen.ContainsKey((finding.Check, finding.Subject)))
            {
                logger.Found(finding.Check, finding.Text);
                _isNothingLogged = false;
            }

            _lastSeen[(finding.Check, finding.Subject)] = now;
        }

        foreach (var gone in _lastSeen.Where(seen => now - seen.Value >= s_quietFor).ToList())
        {
            _lastSeen.Remove(gone.Key);
        }

        if (findings.Count == 0 && !_isNothingLogged)
        {
            logger.FoundNothing();
            _isNothingLogged = true;
        }
    }
}
