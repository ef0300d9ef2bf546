namespace Holdfast.Move.Checks;

/// <summary>What <c>holdfast move check</c> has found.</summary>
/// <param name="Store">The product and the address of the old store.</param>
internal sealed record CheckReport(string Store)
{
    /// <summary>The keys of all databases; null if the store cannot count.</summary>
    public long? Keys { get; set; }

    /// <summary>The sampled keys by their type.</summary>
    public SortedDictionary<string, long> Types { get; } = [];

    /// <summary>The largest sampled value.</summary>
    public long LargestBytes { get; set; }

    /// <summary>The commands that have run, and that Holdfast offers.</summary>
    public List<string> Offered { get; } = [];

    /// <summary>What would not work, in sentences.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>What is good to know, and what could not be checked.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>What the configuration lacks, by the path of the setting.</summary>
    public Dictionary<string, ProposedSetting> Settings { get; } = [];
}
