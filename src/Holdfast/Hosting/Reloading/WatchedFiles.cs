namespace Holdfast.Hosting.Reloading;

/// <summary>Files that are reloaded together, such as a certificate and its key. It waits until their writer has finished.</summary>
internal sealed class WatchedFiles
{
    /// <summary>So many polls must find no further change in a file that is missing, is empty, or ends within a line. Others need one.</summary>
    public const int PollsForUnfinishedFile = 4;

    private readonly Func<string?> _reload;
    private readonly string[] _paths;
    private FileStamp[] _loaded;
    private FileStamp[] _seen;
    private int _quietPolls;

    /// <summary>Call this before the first read of the files, so that no change is missed.</summary>
    /// <param name="paths">Null for a file that is not configured.</param>
    /// <param name="reload">Returns null, or why the previous content stays in use.</param>
    /// <param name="wasRead">True if the files were read before this call. The first polls then reload those that have content.</param>
    public WatchedFiles(IEnumerable<string?> paths, Func<string?> reload, bool wasRead = false)
    {
        (_paths, _reload) = ([.. paths.OfType<string>()], reload);
        _seen = ReadStamps();
        _loaded = wasRead ? Array.ConvertAll(_seen, stamp => stamp with { Written = default }) : _seen;
    }

    public bool IsEmpty => _paths.Length == 0;

    /// <summary>Why the last reload has failed; null if it has not.</summary>
    public string? Problem { get; private set; }

    public void Poll()
    {
        var stamps = ReadStamps();
        _quietPolls = stamps.SequenceEqual(_seen) ? Math.Min(_quietPolls + 1, PollsForUnfinishedFile) : 0;
        _seen = stamps;
        if (!stamps.SequenceEqual(_loaded) && _quietPolls >= (stamps.All(stamp => stamp.EndsLine) ? 1 : PollsForUnfinishedFile))
        {
            Load(stamps);
        }
    }

    /// <summary>Reloads at once, changed or not.</summary>
    public void Reload() => Load(ReadStamps());

    private void Load(FileStamp[] stamps) => (Problem, _loaded) = (IsEmpty ? null : _reload(), stamps);

    private FileStamp[] ReadStamps() => Array.ConvertAll(_paths, FileStamp.Read);
}
