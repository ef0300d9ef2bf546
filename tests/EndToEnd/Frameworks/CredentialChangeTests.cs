using System.Text.RegularExpressions;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Proxying;
using Xunit;

namespace Holdfast.Acceptance.Frameworks;

/// <summary>Express and Django servers change to a new password and to TLS one by one, under load. No page fails, and nobody sends a signal.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class CredentialChangeTests : IDisposable
{
    private const string NextPassword = "next-password";

    private readonly Credentials _credentials = new();
    private readonly Uri _tls = new($"rediss://default:{NextPassword}@localhost:{Ports.Free()}");

    public void Dispose() => _credentials.Dispose();

    [Fact]
    public async Task On_the_embedded_store()
    {
        using TemporaryFolder data = new();
        await using var store = await HoldfastProcess.StartAsync(data.Path, environment: _credentials.ForInstance(_tls.Port));

        await ChangeAsync(
            store.Redis!,
            instances: 1,
            async () => (await store.RunAsync("status")).Output,
            () => Task.CompletedTask
        );
    }

    [Fact]
    public async Task Through_two_instances_and_a_proxy()
    {
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        int[] ports = [Ports.Free(), Ports.Free()];
        await using var first = await Moves.StartOnPostgresAsync(
            RealPostgres.UrlOf(postgres.Address),
            _credentials.ForInstance(ports[0])
        );
        await using var second = await Moves.StartOnPostgresAsync(
            RealPostgres.UrlOf(postgres.Address),
            _credentials.ForInstance(ports[1])
        );
        await using var proxy = await ProxyProcess.StartAsync(
            ports.Select(port => new Uri($"rediss://localhost:{port}")),
            [.. _credentials.ForProxy(_tls.Port), ("HOLDFAST__PROXY__TLS__CA", _credentials.Authority)]
        );

        // The proxy must log its clients in at the other instance.
        await ChangeAsync(
            proxy.Redis,
            instances: 2,
            async () => (await proxy.RunStatusAsync()).Output,
            () =>
            {
                first.Signal(HoldfastProcess.SigTerm);
                return first.WaitForExitAsync();
            }
        );
    }

    private async Task ChangeAsync(Uri plain, int instances, Func<Task<string>> readStatus, Func<Task> halfway)
    {
        using SwitchingSite express = new(store => ExampleApplication.StartExpressWithAsync(store, "", SetupFor(store)));
        using SwitchingSite django = new(store => ExampleApplication.StartDjangoWithAsync(store, SetupFor(store)));
        using SwitchingSite shop = new(store => ExampleApplication.StartDjangoWithAsync(store, SetupFor(AsAclUser(store))));
        SwitchingSite[] sites = [express, django, shop];
        await Task.WhenAll(
            sites.Select(site => site.StartAsync(new($"redis://default:{Credentials.FirstPassword}@{plain.Authority}")))
        );

        _credentials.WriteCaller(Credentials.FirstPassword, NextPassword); // first, so the status shows that both are read
        _credentials.WritePasswords(Credentials.FirstPassword, NextPassword);
        await UntilStatusAsync("password line 2 .*not used", instances);
        await Task.WhenAll(sites.Select(site => site.SwitchAsync(0, _tls)));
        var renewed = _credentials.RenewCertificate();
        await halfway();
        await UntilStatusAsync("password line [12] .*connections: [1-9]", 2);
        await Task.WhenAll(sites.Select(site => site.SwitchAsync(1, _tls)));
        Array.ForEach(sites, site => site.StopReplaced());
        await UntilStatusAsync($"(password line 1|Redis port {plain.Port}) .*connections: 0", 2);
        _credentials.WriteCaller(NextPassword);
        _credentials.WritePasswords(NextPassword);
        await UntilStatusAsync("password line", 1);
        await Eventually.TrueAsync(async () => await TestCertificate.PresentedAsync(_tls) == renewed, "the new certificate");

        await using var late = await RedisSocket.ConnectAsync(plain);
        Assert.StartsWith("-WRONGPASS", await late.AskAsync("AUTH", Credentials.FirstPassword), StringComparison.Ordinal);
        Assert.StartsWith(
            "-WRONGPASS",
            await late.AskAsync("AUTH", "shop", $"shop-{Credentials.FirstPassword}"),
            StringComparison.Ordinal
        );
        await Task.WhenAll(sites.Select(site => site.LetUsersVisitAsync()));
        await Task.WhenAll(sites.Select(site => site.StopAsync()));

        Task UntilStatusAsync(string line, int count) =>
            Eventually.TrueAsync(async () => Regex.Count(await readStatus(), line) == count, line);
    }

    private static Uri AsAclUser(Uri store) =>
        new(store.OriginalString.Replace("default:", "shop:shop-", StringComparison.Ordinal));

    private ClientSetup SetupFor(Uri store) => new(store.OriginalString, _credentials.Authority);
}
