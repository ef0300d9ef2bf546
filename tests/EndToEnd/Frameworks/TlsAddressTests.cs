using Holdfast.Acceptance.Programs;
using Xunit;

namespace Holdfast.Acceptance.Frameworks;

/// <summary>Each framework reaches the TLS port with its address from docs/operate/security.md.</summary>
public sealed class TlsAddressTests : IDisposable
{
    private readonly TemporaryFolder _data = new();
    private readonly Credentials _credentials = new();
    private readonly Uri _tls = new($"rediss://localhost:{Ports.Free()}");

    public void Dispose()
    {
        _data.Dispose();
        _credentials.Dispose();
    }

    [Theory]
    [Trait(TestRun.Trait, TestRun.Long)]
    [InlineData("ASP.NET Core")]
    [InlineData("Django")]
    [InlineData("Express")]
    [InlineData("PHP")]
    public async Task An_example_keeps_its_sessions(string framework)
    {
        await using var store = await StartAsync();
        var setup = ReadManual(framework);
        using var application = await (
            framework switch
            {
                "Django" => ExampleApplication.StartDjangoWithAsync(_tls, setup),
                "Express" => ExampleApplication.StartExpressWithAsync(_tls, "", setup),
                "PHP" => ExampleApplication.StartPhpWithAsync(_tls, setup),
                _ => ExampleApplication.StartAspNetCoreWithAsync(_tls, setup),
            }
        );

        await VisitAsync(application.Address);
    }

    [Theory]
    [Trait(TestRun.Trait, TestRun.Long)]
    [InlineData("Laravel", "")]
    [InlineData("Rails", "")]
    [InlineData("Symfony", "")]
    [InlineData("Symfony", "usual")]
    public async Task An_application_keeps_its_sessions(string framework, string setup)
    {
        await using var store = await StartAsync();
        using var application = await (
            framework switch
            {
                "Laravel" => Application.LaravelAsync(_tls),
                "Rails" => Application.RailsAsync(_tls),
                _ => Application.SymfonyAsync(_tls),
            }
        );
        (application.Variables, application.Setup) = (ReadManual(framework).Variables, setup);
        await application.StartAsync();

        await VisitAsync(application.Address);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_current_Django_keeps_its_sessions()
    {
        await using var store = await StartAsync();
        using var application = await ExampleApplication.StartCurrentDjangoWithAsync(_tls, ReadManual("Django"), code => code);

        await VisitAsync(application.Address);
    }

    private static async Task VisitAsync(Uri application)
    {
        using Browser browser = new(application);
        Assert.Equal("ada 0", await browser.PressAsync("login"));
        Assert.Equal("ada 1", await browser.PressAsync("add"));
        Assert.Equal("ada 1", await browser.LoadAsync());
        Assert.Equal("nobody", await browser.PressAsync("logout"));
    }

    private Task<HoldfastProcess> StartAsync() =>
        HoldfastProcess.StartAsync(_data.Path, environment: _credentials.ForInstance(_tls.Port));

    private ClientSetup ReadManual(string framework)
    {
        var row = File.ReadLines(RepositoryRoot.Combine("docs/operate/security.md"))
            .Single(line => line.StartsWith($"| {framework} |", StringComparison.Ordinal));
        var address = row.Split('`')[^2].Replace("store.example:6380", _tls.Authority, StringComparison.Ordinal);
        Assert.Contains(_tls.Authority, address, StringComparison.Ordinal);
        return new(address.Replace("PASSWORD", Credentials.FirstPassword, StringComparison.Ordinal), _credentials.Authority);
    }
}
