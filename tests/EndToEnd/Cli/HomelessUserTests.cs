using System.Diagnostics;
using Xunit;

namespace Holdfast.Tests.Cli;

/// <summary>Pods and systemd's dynamic users run under a number that no user database knows.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class HomelessUserTests
{
    private static readonly string[] s_asUnknownUser =
    [
        "setpriv",
        "--reuid=54321",
        "--regid=54321",
        "--clear-groups",
        "env",
        "--unset=HOME",
    ];

    [Fact]
    public async Task A_user_without_a_home_serves_with_TLS()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, to run as another user");
        using TemporaryFolder folder = new();
        var certificate = TestCertificate.Write(folder.Combine("cert.pem"), folder.Combine("key.pem"));
        await Process.RunAsync("chown", ["-R", "54321", folder.Path]).WithinLimitAsync();
        await using var trial = HoldfastProcess.StartThrough(s_asUnknownUser, folder.Path, ["--version"]);
        Assert.SkipUnless(await trial.ExitAsync() == 0, "another user than root cannot run the program where it lies");

        await using var server = HoldfastProcess.StartThrough(
            s_asUnknownUser,
            folder.Path,
            ["serve"],
            [.. FilledFolder.Settings, ("HOLDFAST__TLS__CERT", "cert.pem"), ("HOLDFAST__TLS__KEY", "key.pem")]
        );
        var (main, _) = await server.ServingAsync();

        Assert.Equal(certificate, await TestCertificate.PresentedAsync(main));
    }
}
