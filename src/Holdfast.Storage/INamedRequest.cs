namespace Holdfast.Storage;

/// <summary>A request whose id appears in the log lines about its keys.</summary>
public interface INamedRequest
{
    /// <summary>Only a log line reads the id, so a request may create its id at that moment.</summary>
    string Id { get; }
}
