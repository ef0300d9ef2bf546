namespace Holdfast.Operations;

/// <summary>What a write or delete demands of the session that is there.</summary>
internal enum Precondition
{
    None,
    Present,
    Absent,
}
