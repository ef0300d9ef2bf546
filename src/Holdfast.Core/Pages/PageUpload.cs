using Holdfast.Storage;

namespace Holdfast.Pages;

/// <summary>
/// Writes the pages of a new collection in several commits before its root, so that other clients' writes pass in between. Nobody can
/// read the pages yet. If the root never follows, the <see cref="PageSweeper"/> removes them.
/// </summary>
/// <remarks>Each commit, that of the root too, must also put the <see cref="PageOwner"/>. That stops a sweep that has seen the upload expire.</remarks>
public sealed class PageUpload(long collection, IPageCalls calls)
{
    public const int BytesPerCommit = 512 * 1024;

    private const long TimeoutMs = TimeSpan.MillisecondsPerMinute;

    private bool _hasBegun;

    /// <summary>For the commit of the root, which fails if the sweeper may have taken pages.</summary>
    public Change[] LastChanges => _hasBegun ? [new(ChangeKind.Delete, PageKeys.Upload(collection), Condition.Present)] : [];

    public async ValueTask WriteAsync(IEnumerable<Change> changes)
    {
        Change keep = new(ChangeKind.Put, PageKeys.Upload(collection), _hasBegun ? Condition.Present : Condition.Always)
        {
            EndsAtMs = calls.NowMs + TimeoutMs,
        };
        Change[] all = [.. changes, keep];
        Invariant.Check(Array.Exists(all, change => RecordFamilies.PageOwner.Contains(change.Key)));
        await calls.UploadAsync(all);
        _hasBegun = true;
    }
}
