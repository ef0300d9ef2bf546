using System.Globalization;
using System.Security.Claims;
using System.Text;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Holdfast.Engines.Embedded;
using Holdfast.Protocols.Redis.Proxies;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Storage;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using Site = Holdfast.Acceptance.AspNetCore.Site;

namespace Holdfast.Acceptance.Released;

/// <summary>The logins, sessions and receipts of a site on 0.6.0 or 0.7.0 stay valid, and its logouts hold. <c>Stores/README.md</c> lists them.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class ReleasedSiteTests
{
    private const string Files = "site-of-0.6.0";

    private static readonly (string, string) s_listingKey = ("HOLDFAST__LISTING__KEY_FILE", StoreFiles.PathOf("listing.key"));

    [Fact]
    public async Task The_embedded_store_has_the_logins_sessions_and_receipt()
    {
        var known = ReadNames("embedded.txt");
        using TemporaryFolder folder = new();
        StoreFiles.Copy($"{Files}/data", folder.Combine("data"));

        EmbeddedStoreOptions options = new() { Path = folder.Combine("data"), MinFreeBytes = 0 };
        await using (var store = EmbeddedSessionStore.Open(options, ClockOf(known), NullLogger<EmbeddedSessionStore>.Instance))
        {
            await AssertReceiptAsync(store, known["link"]);
        }

        await using var server = await Moves.StartEmbeddedAsync(folder, from: null, s_listingKey, HoldfastProcess.LongDeadline);
        await AssertSiteAsync(server, known);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_dump_of_PostgreSQL_has_the_logins_sessions_and_receipt()
    {
        var known = ReadNames("postgres.txt");
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        var url = RealPostgres.UrlOf(postgres.Address);
        await StoreFiles.LoadDumpAsync(Files, url);

        await using (var store = await Stores.OpenAsync(url, ClockOf(known)))
        {
            await AssertReceiptAsync(store, known["link"]);
        }

        await using var server = await HoldfastProcess.StartOnPostgresAsync(
            url,
            s_listingKey,
            HoldfastProcess.LongPostgresTimeout
        );
        await AssertSiteAsync(server, known);
    }

    [Fact]
    public async Task The_embedded_store_has_the_logins_and_sessions_of_the_newer_package()
    {
        const string Newer = "site-of-0.7.0";
        using TemporaryFolder folder = new();
        StoreFiles.Copy($"{Newer}/data", folder.Combine("data"));

        await using var server = await Moves.StartEmbeddedAsync(folder, from: null, s_listingKey, HoldfastProcess.LongDeadline);
        await AssertSiteAsync(server, ReadNames("embedded.txt", Newer), Newer);
    }

    private static Dictionary<string, string> ReadNames(string file, string files = Files) =>
        File.ReadLines(StoreFiles.PathOf(files, file))
            .Select(line => line.Split(' '))
            .ToDictionary(words => words[0], words => words[1]);

    private static ShiftedClock ClockOf(Dictionary<string, string> known) =>
        new(DateTimeOffset.FromUnixTimeSeconds(long.Parse(known["time"], CultureInfo.InvariantCulture)));

    private static async Task AssertReceiptAsync(IEntryStore store, string link)
    {
        using var stored = (await store.ReadAsync(ReceiptLog.KeyOf(link), CancellationToken.None)).Entry?.Value;
        Assert.NotNull(stored);
        var receipt = Receipt.Decode(stored.ToMemory());
        Assert.NotNull(receipt);
        Assert.Equal(4u, receipt.Attempt);
        Assert.Equal(":42\r\n", Encoding.ASCII.GetString(Assert.Single(receipt.Replies).Span));
    }

    private static async Task AssertSiteAsync(HoldfastProcess server, Dictionary<string, string> cookies, string files = Files)
    {
        var address = server.Redis!.Authority;
        await using Site site = new(applicationName: "shop");
        StoreFiles.Copy($"{files}/keys", site.KeyRingFolder);
        await site.StartAsync(services => services.AddHoldfastLogins(address).AddHoldfastSession(address));

        await AssertLoginsAsync(site, cookies);
        await AssertSessionsAsync(site, cookies);
    }

    private static async Task AssertLoginsAsync(Site site, Dictionary<string, string> cookies)
    {
        Assert.Equal("ada ada nobody", await site.WhoAsync(cookies["ada-lynx"], cookies["ada-links"], cookies["ada-ended"]));
        Assert.Equal("eve nobody", await site.WhoAsync(cookies["eve-old"], cookies["joe-old-ended"]));
        Assert.Single(await site.Logins.ListAsync("eve"));

        // The first use of the successor ends the earlier cookie.
        Assert.Equal("buyer", await RoleOfAsync("bob-earlier"));
        Assert.Equal("seller", await RoleOfAsync("bob-successor"));
        Assert.Equal("nobody bob", await site.WhoAsync(cookies["bob-earlier"], cookies["bob-successor"]));

        var logins = await site.Logins.ListAsync("ada");
        Assert.Equal(["Links", "Lynx"], logins.Select(login => login.Browser).Order(StringComparer.Ordinal));
        Assert.All(logins, login => Assert.Equal(site.Time.GetUtcNow(), login.Started));
        await site.Logins.EndAsync("ada", logins.Single(login => login.Browser == "Links").Id);
        Assert.Equal("ada nobody", await site.WhoAsync(cookies["ada-lynx"], cookies["ada-links"]));

        // After half of its fourteen days, a page renews the ticket.
        site.Time.Advance(TimeSpan.FromDays(8));
        var renewed = (await site.VisitAsync(cookies["ada-lynx"])).Cookie;
        site.Time.Advance(TimeSpan.FromDays(8));
        Assert.Equal("ada", (await site.LogOutAsync(renewed)).User);
        Assert.Equal("nobody nobody", await site.WhoAsync(cookies["ada-lynx"], renewed));

        async Task<string?> RoleOfAsync(string cookie)
        {
            string? role = null;
            await site.VisitAsync(cookies[cookie], context =>
            {
                role = context.User.FindFirstValue("role");
                return Task.CompletedTask;
            });
            return role;
        }
    }

    private static async Task AssertSessionsAsync(Site site, Dictionary<string, string> cookies)
    {
        Assert.Equal("kim nobody", await site.WhoAsync(cookies["kim-session"], cookies["lee-session-cleared"]));

        byte[]? binary = null;
        await site.VisitAsync(cookies["kim-session"], async context =>
        {
            await context.Session.LoadAsync();
            binary = context.Session.Get("binary");
            context.Session.SetString("user", "kimberly");
        });

        Assert.Equal([0, 255, 13, 10], binary);
        Assert.Equal("kimberly", await site.WhoAsync(cookies["kim-session"]));
    }
}
