using System.Security.Claims;
using Holdfast.Acceptance.GameDay.Stores;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.StaticAssets;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

/// <summary>This part: connections, limits, and what could stop a site.</summary>
public abstract partial class SiteShapeContract
{
    [Fact]
    public async Task A_connection_of_SignalR_is_closed_ten_seconds_after_the_logout()
    {
        await _site.StartAsync(
            services => services.AddHoldfastLogins(_store.Connection).AddAuthorization().AddSignalR(),
            app => app.MapHub<NameHub>("/hub")
        );
        var (leaves, stays) = (await _site.LogInAsync("ada"), await _site.LogInAsync("ada"));
        using var closing = await HubClient.ConnectAsync(new(_site.Address, "hub"), leaves);
        using var staying = await HubClient.ConnectAsync(new(_site.Address, "hub"), stays);
        Assert.Equal(("ada", "ada"), (await closing.CallAsync("Name"), await staying.CallAsync("Name")));

        await _site.LogOutAsync(leaves);
        _site.Time.Advance(TimeSpan.FromSeconds(10));

        Assert.True(await closing.WaitForCloseAsync());
        Assert.Equal("ada", await staying.CallAsync("Name"));
    }

    /// <summary>The site's own timeout is longer than the test may take.</summary>
    [Fact]
    public async Task After_a_silent_failover_the_waiting_pages_succeed()
    {
        await using Route dying = new(_store.Address.Port);
        await using Route name = new(new Uri($"tcp://{dying.Address}").Port);
        await _site.StartAsync(services =>
            services.AddHoldfastLogins($"{name.Address},password={ShapedStore.Password},asyncTimeout=3600000")
        );
        var (stays, leaves) = (await _site.LogInAsync("ada"), await _site.LogInAsync("eve"));

        dying.Cut();
        name.MoveTo(_store.Address.Port);
        var (page, newcomer, logout) = (_site.WhoAsync(stays), _site.LogInAsync("joe"), _site.LogOutAsync(leaves));

        Assert.Equal(("ada", "eve"), (await page, (await logout).User));
        Assert.Equal("joe nobody", await _site.WhoAsync(await newcomer, leaves));
    }

    [Fact]
    public async Task A_URL_works_as_the_connection()
    {
        var url = $"redis://:{Uri.EscapeDataString(ShapedStore.Password)}@{_store.Address.Authority}/2";
        await _site.StartAsync(services => services.AddHoldfastLogins(url));
        var cookie = await _site.LogInAsync("ada");

        await _site.StartAsync(services => services.AddHoldfastLogins($"{_store.Connection},defaultDatabase=2"));

        Assert.Equal("ada", await _site.WhoAsync(cookie));
    }

    [Theory]
    [InlineData("ADDRESS,password=hunter2", "refuses the password")]
    [InlineData("ADDRESS", "refuses the password")]
    [InlineData("http://:hunter2@ADDRESS", "is not valid")]
    public async Task A_connection_that_cannot_work_stops_the_start_with_its_cause(string connection, string cause)
    {
        Exception? refusal = null;
        var text = connection.Replace("ADDRESS", _store.Address.Authority, StringComparison.Ordinal);

        // On a machine that stands still, the check times out and only warns.
        await Eventually.TrueAsync(
            async () =>
                (refusal = await Record.ExceptionAsync(() => _site.StartAsync(services => services.AddHoldfastLogins(text))))
                    is not null,
            "a refused start"
        );

        Assert.Contains(cause, refusal!.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", $"{refusal}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task At_the_limit_on_values_a_login_ends_the_least_recently_used()
    {
        await StartAsync(_site);
        List<string?> cookies = [];
        while (cookies.Count < 60)
        {
            cookies.Add((await _site.VisitAsync(null, SignInWithToken(6_000))).Cookie);
            _site.Time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.All(cookies, Assert.NotNull);
        Assert.Equal("500", (await _site.VisitAsync(null, SignInWithToken(300_000))).User);
        Assert.Equal("nobody ada ada", await _site.WhoAsync(cookies[0], cookies[^15], cookies[^1]));

        static RequestDelegate SignInWithToken(int length) =>
            context => context.SignInAsync(Site.User("ada", new Claim("token", new('t', length))));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_static_file_needs_Holdfast_only_if_it_needs_authorization(bool routesAfterAuthentication)
    {
        await using Route route = new(_store.Address.Port);
        await _site.StartAsync(
            services =>
                services
                    .AddHoldfastLogins($"{route.Address},password={ShapedStore.Password},asyncTimeout=3600000")
                    .AddAuthorization(),
            app =>
            {
                if (routesAfterAuthentication)
                {
                    app.UseRouting().UseAuthorization(); // as in the templates
                }

                StaticAssetDescriptor file = new() { Route = "", AssetPath = "" };
                app.MapGet("/site.css", () => "public").WithMetadata(file);
                app.MapGet("/report.pdf", () => "private").WithMetadata(file).RequireAuthorization();
            }
        );
        var cookie = await _site.LogInAsync("ada");
        Assert.Equal("private", (await _site.GetAsync("/report.pdf", cookie)).User);

        route.Cut();

        Assert.Equal("public", (await _site.GetAsync("/site.css", cookie)).User);
    }
}
