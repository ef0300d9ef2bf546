namespace Holdfast.Values;

/// <summary>An end of a list or a sorted set. The first element is at the left one.</summary>
public enum Side
{
    Left,
    Right,
}
