using Holdfast.Engines.Embedded.Files;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Files;

/// <summary>A data folder that was the folder of a Redis.</summary>
public sealed class SiteFilesTests : IDisposable
{
    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("users.acl", null)]
    [InlineData("redis-server.log.2.gz", null)]
    [InlineData("users.txt", "users.txt")]
    [InlineData("out-20270101", "out")]
    [InlineData("tls/other.pem", "tls/cert.pem")]
    public async Task A_file_of_the_site_stays_as_it_is_beside_a_new_store(string file, string? named)
    {
        string path = Write(file);

        await Open(named).DisposeAsync();

        Assert.Equal(("kept", "rw-r--r--"), (File.ReadAllText(path), Permissions.Of(path)));
        Assert.Equal("rwx------", Permissions.Of(_folder.Data));
    }

    [Theory]
    [InlineData("users.txt", "users", "holds other files")]
    [InlineData("sessions/users.acl", "sessions/users.acl", "holds other files")]
    [InlineData("db/users.acl", "db/users.acl", "holds other files")]
    [InlineData("appendonlydir/users.acl", "appendonlydir/users.acl", "holds the data of Redis")]
    [InlineData("redis.log.rdb", null, "holds the data of Redis")]
    public void Any_other_file_stops_the_first_start(string file, string? named, string reason)
    {
        string path = Write(file);

        Assert.Contains(reason, Assert.Throws<StoreOpenException>(() => Open(named)).Message, StringComparison.Ordinal);
        Assert.True(File.Exists(path));
    }

    [Fact]
    public async Task The_folder_stays_open_for_the_clients_of_a_socket_in_it()
    {
        string socket = Write("clients");
        Permissions.Set(_folder.Data, "rwxr-xr-x");

        await _folder.Open(change: options => options.Site = new([], socket)).DisposeAsync();
        await _folder.Open(change: options => options.Site = new([], socket)).DisposeAsync();

        Assert.Equal(("rwxr-xr-x", "rwx------"), (Permissions.Of(_folder.Data), Permissions.Of(_folder.Database)));
    }

    private EmbeddedSessionStore Open(string? named) =>
        _folder.Open(change: options =>
            options.Site = named is null ? SiteFiles.Usual : new([Path.Combine(_folder.Data, named)])
        );

    private string Write(string file)
    {
        string path = Path.Combine(_folder.Data, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, "kept");
        Permissions.Set(path, "rw-r--r--");
        return path;
    }
}
