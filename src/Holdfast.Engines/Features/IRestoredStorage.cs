namespace Holdfast.Engines.Features;

/// <summary>The engine serves nothing from a storage that was restored with other tools, until an operator has chosen what to do.</summary>
public interface IRestoredStorage
{
    bool AwaitsChoice { get; }

    /// <summary>Lets all instances serve again. Returns why that has failed, or null.</summary>
    /// <param name="endsSessions">Whether the restored sessions are deleted first.</param>
    Task<string?> AcceptAsync(bool endsSessions);
}
