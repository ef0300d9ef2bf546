namespace Holdfast.Telemetry;

/// <summary>The operations of a store, for logs and metrics.</summary>
public enum StoreOperation
{
    Read,
    Write,
    Delete,
}
