using System.Diagnostics;
using Holdfast.Engines.Embedded.Files;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Files;

public sealed class SpentTablesTests : IDisposable
{
    private const int FileBytes = (2 * SpentTables.StepBytes) + 1;

    private readonly DataFolder _folder = new();
    private readonly SpentTables _tables;
    private long _spareBytes = long.MaxValue;

    public SpentTablesTests()
    {
        _tables = new(_folder.Path, () => _spareBytes);
        File.WriteAllBytes(Table, new byte[FileBytes]);
        _tables.Look();
    }

    private string Table => Path.Combine(_folder.Path, "000007.sst");

    public void Dispose()
    {
        _tables.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void A_deleted_file_is_freed_step_by_step()
    {
        File.Delete(Table);
        _tables.Look();

        List<long> left = [_tables.SpentBytes];
        for (var step = 0; step < 3; step++)
        {
            _tables.Shrink();
            left.Add(_tables.SpentBytes);
        }

        Assert.Equal([FileBytes, SpentTables.StepBytes + 1, 1, 0], left);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_file_that_still_has_a_name_stays_whole(bool isDeleted)
    {
        var link = Path.Combine(_folder.Path, "of a backup");
        Assert.Equal(0, (await Process.RunAsync("ln", [Table, link]).WithinLimitAsync()).ExitCode);
        if (isDeleted)
        {
            File.Delete(Table);
        }

        _tables.Look();
        _tables.Shrink();

        Assert.Equal((FileBytes, 0), (new FileInfo(link).Length, _tables.SpentBytes));
    }

    [Fact]
    public void Without_ample_room_all_space_is_freed_at_once_and_a_live_file_stays_whole()
    {
        var live = Path.Combine(_folder.Path, "000008.sst");
        File.WriteAllBytes(live, new byte[FileBytes]);
        File.Delete(Table);
        _tables.Look();

        _spareBytes = SpentTables.MinSpareBytes - 1;
        _tables.Look();
        _tables.Shrink();

        Assert.Equal((FileBytes, 0), (new FileInfo(live).Length, _tables.SpentBytes));
    }
}
