using System.Text.RegularExpressions;
using Holdfast.Acceptance.GameDay.Stores;
using Holdfast.Acceptance.Postgres;

namespace Holdfast.Acceptance.GameDay;

/// <summary>The versions of the servers beside Holdfast.</summary>
internal static partial class ServerVersions
{
    public static async Task<string> ReadAsync()
    {
        string postgres = await ReadAsync(Path.Combine(RealPostgres.Programs, "postgres"), "--version");
        return $"Servers: PostgreSQL {postgres}, haproxy {await ReadAsync(Haproxy.Program, "-v")}, Redis {await ReadAsync("redis-server", "-v")}";
    }

    private static async Task<string> ReadAsync(string program, string option)
    {
        await ForeignProgram.RequireAsync(program, option);
        return Version().Match((await ForeignProgram.RunAsync(".", program, option)).Printed).Value;
    }

    [GeneratedRegex(@"\d+(\.\d+)+")]
    private static partial Regex Version();
}
