namespace Holdfast.Limiting;

/// <summary>A feature of each connection, through which its listener tells whether the client has logged in.</summary>
public sealed class ConnectionLogin
{
    /// <summary>Any thread may call it. Null while the listener knows nothing of the client.</summary>
    public Func<bool>? IsComplete { get; set; }
}
