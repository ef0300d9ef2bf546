namespace Holdfast.Observing;

/// <summary>The client of a request. Its names have nothing that a client can choose freely.</summary>
public interface IRequester
{
    /// <summary>From <see cref="Origins"/>.</summary>
    string Origin { get; }

    /// <summary>Tells one web server from another.</summary>
    string Address { get; }

    /// <summary>Null for a client without a connection of its own.</summary>
    ConnectionNotes? Notes { get; }
}
