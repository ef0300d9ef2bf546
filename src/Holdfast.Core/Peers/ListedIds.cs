namespace Holdfast.Peers;

/// <summary>The processes that an instance has last found in the storage's list.</summary>
/// <param name="Own">The id of this process, even if the list lacks it.</param>
/// <param name="HasOwn">Whether the list had the row of this process.</param>
/// <param name="IsRecent">Whether the list was read in the last few seconds.</param>
public sealed record ListedIds(string Own, string[] Others, bool HasOwn, bool IsRecent);
