using Holdfast.Acceptance.Frameworks;

namespace Holdfast.Acceptance.GameDay.Users;

/// <summary>A user of a web application.</summary>
internal sealed class BrowserUser(Browser browser) : IUser
{
    public Task<string> LogInAsync() => browser.PressAsync("login");

    public Task<string> LoadAsync(CancellationToken timeout) => browser.LoadUntilAsync(timeout);

    public Task<string> LogOutAsync() => browser.PressAsync("logout");

    public IUser Copy() => new BrowserUser(browser.Copy());

    public void Dispose() => browser.Dispose();
}
