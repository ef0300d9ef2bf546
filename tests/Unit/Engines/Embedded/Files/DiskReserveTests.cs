using Holdfast.Engines.Embedded.Files;
using Holdfast.Tests.Redis;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Files;

/// <summary>The operator learns of a reserve that holds no space.</summary>
public sealed class DiskReserveTests : IDisposable
{
    private const int Bytes = 1024 * 1024;

    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_file_system_that_allocates_nothing_is_reported_and_refuses_no_value()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux tells the space of a file");
        DiskReserve reserve = new(_folder.Path, Bytes) { Allocate = AllocateAsZfsDoes };

        reserve.Refill(roomBytes: Bytes, isShort: false);

        Assert.Contains("does not allocate", reserve.FindProblem(), StringComparison.Ordinal);
        Assert.Equal((0, false), (reserve.MissingBytes, reserve.IsInUse));

        static bool AllocateAsZfsDoes(string path, long bytes)
        {
            using var file = File.OpenWrite(path);
            file.SetLength(bytes);
            return true;
        }
    }

    [Fact]
    public void A_reserve_without_room_is_reported_until_it_is_filled()
    {
        DiskReserve reserve = new(_folder.Path, Bytes);

        reserve.Refill(roomBytes: Bytes - 1, isShort: true);
        Assert.Contains("no room", reserve.FindProblem(), StringComparison.Ordinal);

        reserve.Refill(roomBytes: Bytes, isShort: true);
        Assert.Null(reserve.FindProblem());
    }

    [Fact]
    public async Task The_status_says_that_no_reserve_is_possible()
    {
        await _folder.Open().DisposeAsync();
        var path = Path.Combine(_folder.Data, DiskReserve.FileName);
        File.Delete(path);
        Directory.CreateDirectory(path);

        await using var server = await EmbeddedServer.StartAsync(options => options.Storage.Embedded.Path = _folder.Data);
        await server.SendAsync("POST", "user", [1]);

        Assert.Contains("Logouts can fail on a full disk", await server.ReadStatusAsync(), StringComparison.Ordinal);
    }
}
