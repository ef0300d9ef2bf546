namespace Holdfast.Values;

/// <summary>How several sets or sorted sets become one.</summary>
public enum Combination
{
    Union,
    Intersection,
    Difference,
}
