using Holdfast.Engines.Embedded;
using Holdfast.Engines.Embedded.Backup;
using Holdfast.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Acceptance.Crash;

/// <summary>A store of version 0.1 on a disk without room for its encrypted copy.</summary>
public sealed class ConversionRoomTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("holdfast-conversion-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task It_is_refused_and_kept_until_there_is_room()
    {
        LoopMount.SkipUnlessPossible();
        using LoopMount disk = LoopMount.Make(_folder.FullName, mebibytes: 64);
        EmbeddedStoreOptions options = new() { Path = Path.Combine(disk.Folder, "data"), MinFreeBytes = 0 };
        string backup = RepositoryRoot.Combine("tests", "Unit", "Engines", "Embedded", "Files", "backup-of-0.1");
        await StoreBackup.RestoreAsync(backup, options, CancellationToken.None);
        string ballast = disk.Fill();

        StoreOpenException refusal = Assert.Throws<StoreOpenException>(() => Open(options));

        Assert.Contains("no room for the encrypted copy", refusal.Message, StringComparison.Ordinal);
        File.Delete(ballast);
        await using EmbeddedSessionStore store = Open(options);
        ReadResult read = await store.GetAsync(new SessionKey("KEYMARKER69"u8.ToArray()), CancellationToken.None);
        Assert.Equal(StoreStatus.Ok, read.Status);
        read.Value!.Dispose();
    }

    private static EmbeddedSessionStore Open(EmbeddedStoreOptions options) =>
        EmbeddedSessionStore.Open(options, new TimeOfTheBackup(), NullLogger<EmbeddedSessionStore>.Instance);

    private sealed class TimeOfTheBackup : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddYears(56);
    }
}
