namespace Holdfast.Move.Old;

/// <summary>A script has done nothing, because its server is not the primary that was checked: it has restarted, or changed its role.</summary>
internal sealed class PrimaryChangedException : Exception;
