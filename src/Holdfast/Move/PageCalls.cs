using Holdfast.Pages.Repair;
using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>How a copy reads and writes pages. Each failure is a <see cref="StoreFailedException"/>.</summary>
/// <param name="guards">Conditions for each upload.</param>
internal sealed class PageCalls(IEntryStore store, params Change[] guards) : DirectPageCalls(store, guards)
{
    /// <summary>Whether a page has not fitted its root.</summary>
    public bool HasMetStalePage { get; private set; }

    public static StoreFailedException Interrupted() => new("the copy of a large collection was interrupted, and starts again");

    public override ValueTask<Exception> ExplainStalePageAsync(SessionKey key)
    {
        HasMetStalePage = true;
        return new(Interrupted());
    }

    protected override StoreFailedException FailureOfConflict() => Interrupted();
}
