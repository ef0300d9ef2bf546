namespace Holdfast.Values;

/// <summary>An end of a list. The first element is at the left one.</summary>
internal enum Side
{
    Left,
    Right,
}
