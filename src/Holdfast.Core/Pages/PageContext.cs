using Holdfast.Values;
using Holdfast.Values.Paging;

namespace Holdfast.Pages;

/// <summary>What one transaction or one copy of a move needs to use paged collections.</summary>
/// <param name="Cache">Null for none.</param>
public sealed record PageContext(IPageCalls Calls, IMemoryMeter Meter, PageLimits Limits, PageCache? Cache = null);
