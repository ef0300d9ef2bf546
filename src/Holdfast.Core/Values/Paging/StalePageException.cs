namespace Holdfast.Values.Paging;

/// <summary>A page does not belong to the root that was read. That is a conflict if the root has changed, and damage otherwise.</summary>
internal sealed class StalePageException() : Exception("a page of a collection is missing, or has another version");
