namespace Holdfast.Acceptance.Postgres;

/// <summary>Lets a test step the wall clock of one server, through libfaketime.</summary>
internal sealed class SteppingClock : IDisposable
{
    private readonly TemporaryFolder _folder = ServerUser.CreateFolder();

    /// <summary>Restarts the server with this clock, which is right at first.</summary>
    public async Task GiveToAsync(RealPostgres server)
    {
        var library = Directory
            .GetDirectories("/usr/lib")
            .Select(folder => $"{folder}/faketime/libfaketime.so.1")
            .FirstOrDefault(File.Exists);
        ForeignProgram.Require(library is not null, "libfaketime is not installed");
        SetAhead(TimeSpan.Zero);
        server.Variables =
        [
            $"LD_PRELOAD={library}",
            $"FAKETIME_TIMESTAMP_FILE={_folder.Combine("offset")}",
            "FAKETIME_NO_CACHE=1",
            "FAKETIME_DONT_FAKE_MONOTONIC=1",
            "NO_FAKE_STAT=1",
        ];
        await server.RestartWithAsync();
    }

    public void SetAhead(TimeSpan ahead)
    {
        File.WriteAllText(_folder.Combine("next"), $"{(long)ahead.TotalSeconds:+0;-0}\n");
        File.Move(_folder.Combine("next"), _folder.Combine("offset"), overwrite: true);
    }

    public void Dispose() => _folder.Dispose();
}
