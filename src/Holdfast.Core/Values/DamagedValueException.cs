namespace Holdfast.Values;

/// <summary>A stored collection does not have its layout. A store that encrypts finds such damage earlier, when it reads the entry.</summary>
public sealed class DamagedValueException() : Exception("the items of a stored collection do not fit its length");
