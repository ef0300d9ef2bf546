namespace Holdfast.Values.Paging;

/// <summary>
/// The numbers of deleted pages, which new pages get again. A collection is removed and exported number by number, so its numbers must not
/// grow with its age.
/// </summary>
/// <param name="More">A page with further free numbers; null for none.</param>
public sealed record FreeNumbers(List<long> Numbers, PageAddress? More);
