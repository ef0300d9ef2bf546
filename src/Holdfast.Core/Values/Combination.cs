namespace Holdfast.Values;

/// <summary>How several sets or sorted sets become one.</summary>
internal enum Combination
{
    Union,
    Intersection,
    Difference,
}
