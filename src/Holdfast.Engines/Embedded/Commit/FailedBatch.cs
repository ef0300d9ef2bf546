using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>A batch whose write has failed. The journal may still have it, so a start after a crash could apply it. Thread-safe.</summary>
internal sealed class FailedBatch(WriteResult failure)
{
    private volatile bool _isVoid;

    /// <summary>The result for each of its requests.</summary>
    public WriteResult Result => _isVoid ? failure : failure.InDoubt(_ => new(Result));

    /// <summary>Call this when the journal has begun again without the batch.</summary>
    public void NoteVoid() => _isVoid = true;
}
