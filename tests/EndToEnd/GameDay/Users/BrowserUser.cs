using Holdfast.Acceptance.Frameworks;

namespace Holdfast.Acceptance.GameDay.Users;

/// <summary>A user of a web application.</summary>
internal sealed class BrowserUser(Browser browser, LoadBalancer balancer) : IUser
{
    public Task<string> LogInAsync() => balancer.PassAsync(() => browser.PressAsync("login"));

    public Task<string> LoadAsync(CancellationToken timeout) => balancer.PassAsync(() => browser.LoadUntilAsync(timeout));

    public Task<string> LogOutAsync() => balancer.PassAsync(() => browser.PressAsync("logout"));

    public IUser Copy() => new BrowserUser(browser.Copy(), balancer);

    public void Dispose() => browser.Dispose();
}
