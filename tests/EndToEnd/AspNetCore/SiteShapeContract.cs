using System.Security.Claims;
using Holdfast.Acceptance.Postgres;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

/// <summary>Sites that configure their cookies themselves. This part: whose logins a site accepts, lists and ends.</summary>
/// <param name="postgres">Null for the embedded store.</param>
public abstract partial class SiteShapeContract(SharedPostgres? postgres) : IAsyncLifetime
{
    private readonly Site _site = new("shop", TimeProvider.System.GetUtcNow());
    private readonly Site _other = new("blog", TimeProvider.System.GetUtcNow());
    private ShapedStore _store = null!;

    public async ValueTask InitializeAsync() => _store = await ShapedStore.StartAsync(postgres);

    public async ValueTask DisposeAsync()
    {
        await _site.DisposeAsync();
        await _other.DisposeAsync();
        await _store.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Unrelated_sites_with_providers_of_their_own_leave_each_others_user_alone()
    {
        var (ofSite, ofOther) = (ProviderOf(_site, "own"), ProviderOf(_other, "own"));
        await using Site namesake = new("shop", _site.Time.GetUtcNow());
        await namesake.StartAsync(services => Configure(services, options => options.DataProtectionProvider = ofOther));
        var old = await namesake.LogInAsync("1");
        await StartAsync(_site, options => options.DataProtectionProvider = ofSite);
        await StartAsync(namesake, options => options.DataProtectionProvider = ofOther);
        var (mine, theirs) = (await _site.LogInAsync("1"), await namesake.LogInAsync("1"));
        Assert.Single(await _site.Logins.ListAsync("1"));

        await _site.Logins.EndAsync("1", Assert.Single(await namesake.Logins.ListAsync("1")).Id);
        await _site.Logins.EndAllAsync("1");

        Assert.Equal(("nobody", "1 1"), (await _site.WhoAsync(mine), await namesake.WhoAsync(theirs, old)));
    }

    [Theory]
    [InlineData("provider")]
    [InlineData("format")]
    [InlineData("formats")]
    public async Task Applications_that_share_a_cookie_share_its_logins_and_its_logouts(string sharing)
    {
        var provider = ProviderOf(_site, "shop");
        TicketDataFormat format = new(
            provider.CreateProtector(
                "Microsoft.AspNetCore.Authentication.Cookies.CookieAuthenticationMiddleware",
                "Cookies",
                "v2"
            )
        );
        await _site.StartAsync(_ => { });
        var old = await Task.WhenAll("ada ada ada".Split(' ').Select(_site.LogInAsync));
        await StartAsync(_site, options => options.TicketDataFormat = sharing == "formats" ? format : null!);
        await StartAsync(_other, options =>
            (options.DataProtectionProvider, options.TicketDataFormat) =
                sharing == "provider" ? (provider, null!) : ((IDataProtectionProvider?)null, format)
        );

        Assert.Equal(("ada", "ada"), (await _site.WhoAsync(old[0]), await _other.WhoAsync(old[0])));
        await _other.LogOutAsync(old[0]);
        await _site.LogOutAsync(old[1]);
        Assert.Equal(("nobody nobody", "nobody nobody"), (await _site.WhoAsync(old[..2]), await _other.WhoAsync(old[..2])));

        string?[] fresh = [await _site.LogInAsync("ada"), await _other.LogInAsync("ada")];
        Assert.Equal(("ada ada", "ada ada"), (await _site.WhoAsync(fresh), await _other.WhoAsync(fresh)));
        Assert.Equal((2, 2), ((await _site.Logins.ListAsync("ada")).Count, (await _other.Logins.ListAsync("ada")).Count));

        await _other.Logins.EndAllAsync("ada");
        Assert.Equal("nobody nobody nobody", await _site.WhoAsync([.. fresh, old[2]]));
    }

    [Fact]
    public async Task A_user_is_found_by_the_id_that_a_transformation_adds()
    {
        await StartAsync(_site);
        var earlier = await _site.LogInAsync("ada");
        await _site.StartAsync(_ => { });
        var old = await Task.WhenAll(_site.LogInAsync("bob"), _site.LogInAsync("bob"));
        await _site.StartAsync(services =>
            services.AddHoldfastLogins(_store.Connection).AddSingleton<IClaimsTransformation, AddsId>()
        );

        await _site.VisitAsync(earlier, context =>
            _site.Logins.EndAllAsync(context.User.FindFirstValue(ClaimTypes.NameIdentifier)!)
        );
        Assert.Equal("nobody", await _site.WhoAsync(earlier));

        Assert.Equal("bob", await _site.WhoAsync(old[0]));
        await _site.Logins.EndAllAsync("id of bob");
        Assert.Equal("nobody nobody", await _site.WhoAsync(old));

        var cookie = await _site.LogInAsync("ada");
        var finish = await _site.BeginSlowPageAsync(cookie, context => context.SignInAsync(context.User));
        Assert.Single(await _site.Logins.ListAsync("id of ada"));
        await _site.Logins.EndAllAsync("id of ada");
        Assert.Equal((null, "nobody"), ((await finish()).Cookie, await _site.WhoAsync(cookie)));
    }

    [Fact]
    public async Task After_a_reload_of_the_options_the_end_of_all_others_still_ends_the_copies()
    {
        await StartAsync(_site);
        var (logins, copy) = (_site.Logins, await _site.LogInAsync("ada"));
        await logins.ListAsync("ada");
        _site.Services.GetRequiredService<IOptionsMonitorCache<CookieAuthenticationOptions>>().Clear();

        var (_, own) = await _site.VisitAsync(copy, context => logins.EndOthersAsync(context.User));

        Assert.Equal(("ada", "nobody"), (await _site.WhoAsync(own), await _site.WhoAsync(copy)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_format_and_a_manager_from_a_later_PostConfigure_work(bool ignoresPurposes)
    {
        TicketDataFormat usual = new(ProviderOf(_site, "late").CreateProtector("late"));
        await _site.StartAsync(AddLate);
        var old = await _site.LogInAsync("bob");
        await _site.StartAsync(services => AddLate(services.AddHoldfastLogins(_store.Connection)));
        var cookie = await _site.LogInAsync("ada");
        Assert.Equal("ada bob", await _site.WhoAsync(cookie, old));

        await Task.WhenAll(_site.LogOutAsync(cookie), _site.LogOutAsync(old));

        Assert.Equal("nobody nobody", await _site.WhoAsync(cookie, old));

        void AddLate(IServiceCollection services) =>
            services.PostConfigure<CookieAuthenticationOptions>("Cookies", options =>
                (options.TicketDataFormat, options.CookieManager) = (
                    ignoresPurposes ? new WithoutPurposes(usual) : usual,
                    new ChunkingCookieManager()
                )
            );
    }

    private static IDataProtectionProvider ProviderOf(Site site, string name) =>
        DataProtectionProvider.Create(new DirectoryInfo(site.KeyRingFolder), builder => builder.SetApplicationName(name));

    private static IServiceCollection Configure(IServiceCollection services, Action<CookieAuthenticationOptions>? configure) =>
        services.Configure("Cookies", configure ?? (_ => { }));

    private Task StartAsync(Site site, Action<CookieAuthenticationOptions>? configure = null) =>
        site.StartAsync(services => Configure(services, configure).AddHoldfastLogins(_store.Connection));

    private sealed class AddsId : IClaimsTransformation
    {
        public Task<ClaimsPrincipal> TransformAsync(ClaimsPrincipal principal)
        {
            principal.AddIdentity(new([new(ClaimTypes.NameIdentifier, $"id of {principal.Identity!.Name}")]));
            return Task.FromResult(principal);
        }
    }

    private sealed class WithoutPurposes(TicketDataFormat inner) : ISecureDataFormat<AuthenticationTicket>
    {
        public string Protect(AuthenticationTicket data) => inner.Protect(data);

        public string Protect(AuthenticationTicket data, string? purpose) => inner.Protect(data);

        public AuthenticationTicket? Unprotect(string? protectedText) => inner.Unprotect(protectedText);

        public AuthenticationTicket? Unprotect(string? protectedText, string? purpose) => inner.Unprotect(protectedText);
    }
}
