using Holdfast.Engines.Features;

namespace Holdfast.Engines.Embedded;

/// <summary>Passes the store's progress on at once. <see cref="Progress{T}"/> would queue the reports, and could reorder them.</summary>
internal sealed class ProgressRelay(Action<CopyProgress> report) : IProgress<BackupProgress>
{
    public void Report(BackupProgress value) => report(new(value.BytesDone, value.BytesTotal));
}
