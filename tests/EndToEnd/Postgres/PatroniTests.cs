using Holdfast.Acceptance.Move;
using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>Debian's Patroni with etcd manages two servers in its synchronous mode, and promotes by itself.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class PatroniTests : IDisposable
{
    private const string Patroni = "/usr/bin/patroni";
    private const string Etcd = "/usr/bin/etcd";

    private readonly TemporaryFolder _folder = ServerUser.CreateFolder();
    private readonly List<ForeignProgram> _programs = [];
    private readonly int _etcdPort = Ports.Free();

    [Theory]
    [InlineData("switchover")]
    [InlineData("kill")]
    public async Task A_change_of_the_primary_loses_nothing(string cause)
    {
        (Member first, Member second) = await StartClusterAsync();
        await using Site site = await Site.StartAsync(first.Address, second.Address);
        await site.Users.RunForAsync(8);

        if (cause == "kill")
        {
            Kill(first);
        }
        else
        {
            await SwitchOverAsync(first, second);
        }

        await site.WaitForAsync(second.Address, "Primary");
        await site.Users.RunForAsync(15);
        await site.Users.JudgeAsync();
    }

    [Fact]
    public async Task Standby_reads_are_on_exactly_while_Patroni_reports_its_strict_mode()
    {
        (Member first, Member second) = await StartClusterAsync();
        await RealPostgres.AskAsync(first.Port, "GRANT pg_monitor TO holdfast");
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnPostgresAsync(
            RealPostgres.UrlOf(first.Address, second.Address),
            ("HOLDFAST__POSTGRES__PATRONI_PORT", $"{first.Api.Port}")
        );
        Assert.DoesNotContain("Standby reads", await ReadStatusAsync(), StringComparison.Ordinal);

        await SetStrictAsync("true");
        await Eventually.TrueAsync(
            async () => (await ReadStatusAsync()).Contains("Standby reads are ready", StringComparison.Ordinal),
            "standby reads"
        );

        await SetStrictAsync("false");
        await Eventually.TrueAsync(
            async () => !(await ReadStatusAsync()).Contains("Standby reads", StringComparison.Ordinal),
            "the end of standby reads"
        );

        async Task<string> ReadStatusAsync() => (await holdfast.RunAsync("status", "--json")).Output;

        async Task SetStrictAsync(string value)
        {
            using HttpClient http = new();
            using StringContent change = new($$"""{"synchronous_mode_strict": {{value}} }""");
            using HttpResponseMessage answer = await http.PatchAsync(new Uri(first.Api, "config"), change);
            answer.EnsureSuccessStatusCode();
        }
    }

    public void Dispose()
    {
        _programs.ForEach(program => program.Dispose());
        foreach (
            string file in Directory
                .GetDirectories(_folder.Path)
                .Select(data => Path.Combine(data, "postmaster.pid"))
                .Where(File.Exists)
        )
        {
            KillServer(file);
        }

        _folder.Dispose();
    }

    /// <summary>Patroni detaches the server from itself.</summary>
    private static void KillServer(string pidFile)
    {
        ProcessTree.Kill(int.Parse(File.ReadLines(pidFile).First(), System.Globalization.CultureInfo.InvariantCulture));
        File.Delete(pidFile);
    }

    /// <summary>Patroni promotes only a standby that it has recorded as synchronous.</summary>
    private static async Task WaitUntilSynchronousAsync(Member standby)
    {
        await RealPostgres.WaitUntilAsync(standby.Port, "SELECT true");
        using HttpClient http = new();
        await Eventually.TrueAsync(
            async () => (await http.GetAsync(new Uri(standby.Api, "synchronous"))).IsSuccessStatusCode,
            "Patroni's record"
        );
    }

    private static async Task SwitchOverAsync(Member from, Member to)
    {
        using HttpClient http = new();
        using StringContent order = new($$"""{"leader": "{{from.Name}}", "candidate": "{{to.Name}}"}""");
        using HttpResponseMessage answer = await http.PostAsync(new Uri(from.Api, "switchover"), order);
        Assert.True(answer.StatusCode != System.Net.HttpStatusCode.PreconditionFailed, await answer.Content.ReadAsStringAsync());
    }

    private async Task<(Member First, Member Second)> StartClusterAsync()
    {
        ForeignProgram.SkipUnlessInstalled(Patroni, Etcd);
        StartEtcd();
        Member first = StartMember("first");
        await RealPostgres.WaitUntilAsync(first.Port, "SELECT true", "postgres");
        await RealPostgres.CreateUserAsync(first.Port);
        Member second = StartMember("second");
        await WaitUntilSynchronousAsync(second);
        return (first, second);
    }

    private void Kill(Member member)
    {
        ProcessTree.Kill(member.Patroni.Id);
        KillServer(_folder.Combine($"{member.Name}/postmaster.pid"));
    }

    private void StartEtcd()
    {
        (string clients, string peers) = ($"http://127.0.0.1:{_etcdPort}", $"http://127.0.0.1:{Ports.Free()}");
        string options =
            $"--data-dir etcd --listen-client-urls {clients} --advertise-client-urls {clients} --listen-peer-urls {peers} "
            + $"--initial-advertise-peer-urls {peers} --initial-cluster default={peers} --enable-v2";
        _programs.Add(ForeignProgram.Start(_folder.Path, Etcd, options.Split(' ')));
    }

    private Member StartMember(string name)
    {
        (int port, int api) = (Ports.Free(), Ports.Free());
        string settings = $$"""
            scope: sessions
            name: {{name}}
            restapi: {listen: '127.0.0.1:{{api}}', connect_address: '127.0.0.1:{{api}}'}
            etcd: {host: '127.0.0.1:{{_etcdPort}}'}
            watchdog: {mode: 'off'}
            bootstrap:
              dcs: {ttl: 20, loop_wait: 1, retry_timeout: 9, synchronous_mode: true}
              initdb: [no-sync, no-locale, {auth: trust}]
            postgresql:
              listen: '127.0.0.1:{{port}}'
              connect_address: '127.0.0.1:{{port}}'
              data_dir: {{_folder.Combine(name)}}
              bin_dir: {{RealPostgres.Programs}}
              pgpass: {{_folder.Combine($"{name}.pgpass")}}
              authentication: {superuser: {username: admin}, replication: {username: replicator, password: unused} }
              basebackup: {checkpoint: fast}
              parameters: {unix_socket_directories: '', fsync: 'off', dynamic_shared_memory_type: mmap, shared_buffers: 32MB}
            """;
        _programs.Add(ServerUser.Start(_folder.Path, Patroni, _folder.Write($"{name}.yaml", settings)));
        return new Member(name, port, new Uri($"http://127.0.0.1:{api}"), _programs[^1]);
    }

    private sealed record Member(string Name, int Port, Uri Api, ForeignProgram Patroni)
    {
        public string Address => $"127.0.0.1:{Port}";
    }
}
