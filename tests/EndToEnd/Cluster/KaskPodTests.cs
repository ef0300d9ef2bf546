using System.Net;
using Holdfast.Engines.Cassandra.Tests;
using Xunit;

namespace Holdfast.Acceptance.Cluster;

/// <summary>The program with Kask's command line, on a cluster with a login and with certificates that have no addresses.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class KaskPodTests(KaskPodTests.Lab lab) : IClassFixture<KaskPodTests.Lab>
{
    private static readonly (string, string)[] s_patient =
    [
        HoldfastProcess.LongDeadline,
        ("HOLDFAST__CASSANDRA__QUERY_TIMEOUT_MS", "60000"),
        ("HOLDFAST__READINESS__LEAVE_POOL", "false"),
    ];

    private string Settings => KaskPod.SettingsFor(lab.Client);

    [Fact]
    public async Task It_serves_with_their_file_and_logs_only_JSON_from_its_start_to_its_end()
    {
        await using var pod = await KaskPod.StartAsync(Settings + "backup.keep: 3\nshutdown.drain: 0s\n", s_patient);
        await pod.UntilReadyAsync();

        Assert.Equal(HttpStatusCode.NotFound, await KaskPod.StatusOfAsync(new(pod.Sessions, "nobody")));
        Assert.Equal(0, await pod.Process.TerminateAsync());
        Assert.Contains(pod.Log, line =>
            line.Level == "WARNING" && line.Text.Contains("backup: has no effect", StringComparison.Ordinal)
        );
        Assert.Empty(pod.Process.Error);
    }

    [Theory]
    [InlineData("password: a password", "password: another", "password")]
    [InlineData("verification: false", "verification: true", "set cassandra.tls.enable_host_verification")]
    [InlineData("keyspace: kask", "keyspace: absent", "absent")]
    public async Task A_pod_that_cannot_use_the_cluster_is_not_ready_and_logs_why(string right, string wrong, string reason)
    {
        await using var pod = await KaskPod.StartAsync(Settings.Replace(right, wrong, StringComparison.Ordinal));

        await pod.UntilLoggedAsync(reason);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, await pod.ProbeAsync());
        Assert.Equal(HttpStatusCode.OK, await KaskPod.StatusOfAsync(new(pod.Admin, "healthz")));
    }

    [Theory]
    [InlineData("cassandra.hosts: [a]\ndefault_ttl: soon\n", 78, "config.yaml:2: default_ttl: expected")]
    [InlineData("listen_port: 0\n", 78, "the file has no section 'cassandra'")]
    [InlineData("listen_address: 127.0.0.1\nlisten_port: 0\ncassandra.tls.ca: absent.pem\n", 1, "absent.pem")]
    public async Task A_start_that_fails_says_why_in_JSON(string settings, int exitCode, string reason)
    {
        await using var pod = KaskPod.Spawn(settings);

        Assert.Equal(exitCode, await pod.Process.ExitAsync());
        Assert.Contains(pod.Log, line => line.Level == "FATAL" && line.Text.Contains(reason, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_save_that_waits_in_a_stopped_pod_does_not_undo_a_logout()
    {
        await using var stopped = await KaskPod.StartAsync(Settings, s_patient);
        await using var other = await KaskPod.StartAsync(Settings, s_patient);
        await Task.WhenAll(stopped.UntilReadyAsync(), other.UntilReadyAsync());

        Assert.False(await StoppedPod.IsLogoutUndoneAsync(stopped, other, "enwiki:MWSession:kept", WaitingPlace.OpenConnection));
        Assert.False(await StoppedPod.IsLogoutUndoneAsync(stopped, other, "enwiki:MWSession:new", WaitingPlace.NewConnection));
    }

    public sealed class Lab() : SecureLab(hasAddressesInCertificate: false);
}
