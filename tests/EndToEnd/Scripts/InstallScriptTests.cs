using Xunit;

namespace Holdfast.Acceptance.Scripts;

/// <summary>Runs tests/install on a folder that stands for the machine. A fake apt-get makes the links that Debian's packages make.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class InstallScriptTests : IDisposable
{
    private const string Policy = "usr/sbin/policy-rc.d";
    private const string AllowsStarts = "#!/bin/sh\nexit 0\n";

    /// <summary>The service "old" is enabled. The package of "removed" has left a link behind.</summary>
    private const string Machine = """
        set -e
        mkdir -p bin lib usr/sbin var/lib/dpkg etc/init.d etc/rc2.d etc/systemd/system/a.target.wants etc/systemd/user/a.target.wants
        touch lib/old.service etc/init.d/old
        ln -s "$PWD/lib/old.service" "$PWD/lib/removed.service" etc/systemd/system/a.target.wants
        ln -s ../init.d/old etc/rc2.d/S01old
        printf '#!/bin/sh\necho 0\n' >bin/id
        mv apt-get bin
        chmod +x bin/* etc/init.d/old
        [ ! -e policy ] || install policy usr/sbin/policy-rc.d
        """;

    private const string AptGet = """
        #!/bin/bash
        cd "$DPKG_ROOT" || exit 1
        touch called
        case "$*" in *update* | *--simulate* | *--download-only*) exit 0 ;; esac
        [[ $END != SIG* ]] || kill -s "$END" -- "-$PPID"
        usr/sbin/policy-rc.d new start
        echo $? >policy-answer
        touch lib/new.{service,timer,socket} lib/removed.service
        install /dev/null etc/init.d/new
        ln -s "$PWD"/lib/new.* etc/systemd/system/a.target.wants
        ln -s "$PWD/lib/new.socket" etc/systemd/user/a.target.wants
        ln -s "$PWD/lib/new.service" etc/systemd/system/alias.service
        ln -s ../init.d/new etc/rc2.d/S01new
        mv etc/rc2.d/S01old etc/rc2.d/S02old # as insserv does
        [ "$END" != failure ]
        """;

    private readonly TemporaryFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("success", 0, false)]
    [InlineData("success", 0, true)]
    [InlineData("failure", 1, true)]
    [InlineData("SIGINT", 130, false)]
    [InlineData("SIGTERM", 130, true)]
    public async Task Nothing_starts_and_only_the_services_of_before_are_enabled(string end, int exitCode, bool hasPolicy)
    {
        if (hasPolicy)
        {
            _root.Write("policy", AllowsStarts);
        }

        await InstallAsync(end, exitCode);

        var (_, links) = await ForeignProgram.RunAsync(_root.Path, "find", "etc", "-type", "l");
        Assert.Equal(
            ["etc/rc2.d/K01new", "etc/rc2.d/S02old", "etc/systemd/system/a.target.wants/old.service"],
            links.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)
        );
        Assert.Equal(("101\n", hasPolicy ? AllowsStarts : null), (Read("policy-answer"), Read(Policy)));
    }

    [Fact]
    public async Task A_dry_run_names_the_packages_and_never_calls_apt()
    {
        await InstallAsync("success", exitCode: 0, "--dry-run");

        Assert.Null(Read("called"));
    }

    private string? Read(string name) => File.Exists(_root.Combine(name)) ? File.ReadAllText(_root.Combine(name)) : null;

    private async Task InstallAsync(string end, int exitCode, params string[] options)
    {
        _root.Write("apt-get", AptGet);
        var (isReady, printed) = await ForeignProgram.RunAsync(_root.Path, "sh", "-c", Machine);
        Assert.True(isReady, printed);

        // As in a terminal, the script has a process group of its own and does not ignore SIGINT.
        using var install = ForeignProgram.Start(
            _root.Path,
            "setsid",
            ["--wait", "env", "--default-signal", RepositoryRoot.Combine("tests", "install"), .. options, "fake-package"],
            ("DPKG_ROOT", _root.Path),
            ("PATH", $"{_root.Combine("bin")}:{Environment.GetEnvironmentVariable("PATH")}"),
            ("END", end)
        );
        Assert.True(await install.ExitCodeAsync(TestContext.Current.CancellationToken) == exitCode, install.Printed);
        Assert.Matches("will install .*: fake-package\n", install.Printed);
    }
}
