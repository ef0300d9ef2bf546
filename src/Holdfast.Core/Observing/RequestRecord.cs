using Holdfast.Storage;
using Holdfast.Telemetry.Writers;

namespace Holdfast.Observing;

/// <summary>What a listener tells the observers about a request that it has answered.</summary>
public readonly record struct RequestRecord
{
    /// <summary>The client's address, if the client has logged in and has named a key. Otherwise it is null.</summary>
    public string? LoggedInFrom { get; init; }

    /// <summary>The values that the request has stored.</summary>
    public WriteTally Written { get; init; }

    /// <summary>Only a request that has stored a value needs to name its writer.</summary>
    public Writer Writer { get; init; }

    /// <summary>Null unless the request has failed or was slow.</summary>
    public (Trouble What, IEnumerable<SessionKey> Keys)? Trouble { get; init; }
}
