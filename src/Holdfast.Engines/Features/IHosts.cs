using Holdfast.Storage;

namespace Holdfast.Engines.Features;

/// <summary>The open store has several hosts, which the status page and the canaries follow one by one.</summary>
public interface IHosts
{
    /// <summary>Asked every second, so it must send no request. The state of a host that serves is <c>Up</c>.</summary>
    IEnumerable<(string Address, string State)> ReadStates();

    /// <summary>The same entries through each single host.</summary>
    IReadOnlyList<(string Address, IEntryStore Entries)> ThroughEach();
}
