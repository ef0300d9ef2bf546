using Holdfast.Storage;

namespace Holdfast.Pages;

/// <summary>How the pages of a collection reach the store. A failure is an exception of the implementer's choice.</summary>
public interface IPageCalls
{
    /// <inheritdoc cref="IEntryStore.NowMs"/>
    long NowMs { get; }

    /// <summary>Returns null for each missing key. The caller disposes of the values.</summary>
    ValueTask<Entry?[]> ReadAsync(List<SessionKey> keys);

    /// <summary>Commits a part of a <see cref="PageUpload"/>. A conflict is a failure too.</summary>
    ValueTask UploadAsync(Change[] changes);

    /// <summary>Returns what to throw for a page that does not fit its root: a conflict if the key has changed since, and else damage.</summary>
    ValueTask<Exception> ExplainStalePageAsync(SessionKey key);

    /// <summary>Is called with the size of the pages of each read, cached or not. A long work can then leave its thread.</summary>
    ValueTask PauseAsync(long pageBytes) => default;
}
