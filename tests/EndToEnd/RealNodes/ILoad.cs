namespace Holdfast.Acceptance.RealNodes;

/// <summary>Checked requests to one service: a row of the table in each scene.</summary>
internal interface ILoad
{
    string Name { get; }

    bool IsAtomic { get; }

    /// <summary>Sends requests until told to stop, and returns when the last one was answered.</summary>
    Task<Tally> RunAsync(CancellationToken stop);
}
