namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>Which table has a key. Instances may differ by one step, but never may one say <see cref="Plain"/> and another <see cref="Atomic"/>.</summary>
internal enum Placement
{
    /// <summary>Kask's table alone.</summary>
    Plain,

    /// <summary>Its pattern comes or goes. A read asks the atomic table first, and a write goes to Kask's table and clears the atomic one.</summary>
    Shared,

    /// <summary>The atomic table. A miss reads Kask's table, and a delete clears both.</summary>
    Atomic,
}
