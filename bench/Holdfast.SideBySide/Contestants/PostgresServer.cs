using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Contestants;

/// <summary>Debian's PostgreSQL with its default settings on loopback, and its <c>pgbench</c>.</summary>
internal sealed partial class PostgresServer : IDisposable
{
    private const string Versions = "/usr/lib/postgresql";

    private readonly string _programs;
    private readonly string _folder;

    /// <param name="primary">If given, this server becomes its synchronous standby.</param>
    /// <param name="moreOptions">For the command line of the server.</param>
    public PostgresServer(string folder, PostgresServer? primary = null, string moreOptions = "")
    {
        _programs = Directory.Exists(Versions)
            ? Path.Combine(Directory.GetDirectories(Versions).Max()!, "bin")
            : throw new InvalidOperationException("Debian's package postgresql is not installed.");
        _folder = folder;
        File.SetUnixFileMode(folder, (UnixFileMode)0b111_111_111);
        if (primary is null)
        {
            RunAsOwner("initdb", "-D", Data, "-U", "bench", "-A", "trust", "--no-locale");
        }
        else
        {
            RunAsOwner("pg_basebackup", "-D", Data, "-d", primary.Url, "--write-recovery-conf", "--checkpoint=fast");
            primary.Ask("ALTER SYSTEM SET synchronous_standby_names = 'walreceiver'");
            primary.Ask("SELECT pg_reload_conf()");
        }

        var options = $"-p {Port} -c listen_addresses=127.0.0.1 -c unix_socket_directories= {moreOptions}";
        RunAsOwner("pg_ctl", "start", "-D", Data, "-l", Path.Combine(folder, "log"), "-o", options);
    }

    public int Port { get; } = ServerProcess.FreePort();

    public string Url => $"postgres://bench@127.0.0.1:{Port}/postgres";

    private string Data => Path.Combine(_folder, "data");

    public string Ask(string sql, string? url = null) =>
        Tool.Run(Path.Combine(_programs, "psql"), "-XAtc", sql, url ?? Url).Trim();

    /// <summary>Returns the URL of the new database.</summary>
    public string CreateDatabase(string name)
    {
        Ask($"CREATE DATABASE {name}");
        return $"postgres://bench@127.0.0.1:{Port}/{name}";
    }

    /// <summary>Runs a script as prepared statements. The sample has only its rate.</summary>
    public Sample Bench(string script, TimeSpan length, int clients = 32)
    {
        var file = Path.Combine(_folder, "script.sql");
        File.WriteAllText(file, script);
        var seconds = $"{Math.Ceiling(length.TotalSeconds)}";
        var output = Tool.Run(
            Path.Combine(_programs, "pgbench"),
            "-n",
            "-M",
            "prepared",
            "-c",
            $"{clients}",
            "-T",
            seconds,
            "-f",
            file,
            Url
        );
        return new Sample(
            0,
            TimeSpan.Zero,
            double.Parse(Rate().Match(output).Groups[1].Value, CultureInfo.InvariantCulture),
            0,
            0
        );
    }

    public void Dispose() => RunAsOwner("pg_ctl", "stop", "-D", Data, "-m", "immediate");

    [GeneratedRegex(@"tps = ([0-9.]+)")]
    private static partial Regex Rate();

    /// <summary>PostgreSQL refuses to run as root.</summary>
    private void RunAsOwner(string program, params string[] arguments)
    {
        string[] user = Environment.IsPrivilegedProcess ? ["--reuid", "postgres", "--regid", "postgres", "--init-groups"] : [];
        Tool.Run("setpriv", [.. user, Path.Combine(_programs, program), .. arguments]);
    }
}
