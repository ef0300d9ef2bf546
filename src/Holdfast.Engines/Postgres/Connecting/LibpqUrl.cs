using Npgsql;

namespace Holdfast.Engines.Postgres.Connecting;

/// <summary>Reads <c>postgres://user:password@host:port,host:port/database?name=value</c>, which Npgsql does not.</summary>
internal static class LibpqUrl
{
    public static bool IsOne(string text) =>
        text.StartsWith("postgres://", StringComparison.Ordinal) || text.StartsWith("postgresql://", StringComparison.Ordinal);

    /// <param name="defaults">Parameters that hold unless the URL has them.</param>
    /// <returns>The hosts with commas between them, and the other settings.</returns>
    /// <exception cref="FormatException">The message quotes no value.</exception>
    public static (string Hosts, NpgsqlConnectionStringBuilder Settings) Parse(string url, Dictionary<string, string> defaults)
    {
        (string beforeQuery, string? query) = Cut(url[(url.IndexOf("://", StringComparison.Ordinal) + 3)..], '?');
        (string authority, string? database) = Cut(beforeQuery, '/');
        if (database?.Contains('@') == true)
        {
            throw new FormatException("it has an @ behind the hosts. In a password, write / as %2F");
        }

        int at = authority.LastIndexOf('@');
        (string user, string? password) = Cut(authority[..Math.Max(at, 0)], ':');
        List<(string Name, string? Value)> parameters =
        [
            ("user", user),
            ("password", password),
            ("dbname", database),
            ("host", authority[(at + 1)..]),
            .. (query?.Split('&', StringSplitOptions.RemoveEmptyEntries) ?? []).Select(ParseParameter),
        ];

        // A later parameter replaces an earlier one.
        Dictionary<string, string> values = new(defaults, StringComparer.Ordinal);
        foreach ((string name, string? value) in parameters.Where(parameter => !string.IsNullOrEmpty(parameter.Value)))
        {
            values[name] = Uri.UnescapeDataString(value!);
        }

        values.Remove("host", out string? hosts);
        values.Remove("port", out string? ports);
        return (WithPorts(hosts ?? "", ports), LibpqParameters.ToSettings(values));
    }

    private static (string Name, string? Value) ParseParameter(string text) =>
        Cut(text, '=') is (_, not null) parameter ? parameter : throw new FormatException("a parameter has no '='");

    /// <param name="ports">One for all hosts, or one for each.</param>
    private static string WithPorts(string hosts, string? ports)
    {
        if (ports is null)
        {
            return hosts;
        }

        string[] names = hosts.Split(',');
        int[] numbers = [.. ports.Split(',').Select(HostAddress.ParsePort)];
        if (numbers.Length != 1 && numbers.Length != names.Length)
        {
            throw new FormatException("the parameter port needs one number, or one for each host");
        }

        return string.Join(',', names.Select((name, index) => HostAddress.Parse(name, numbers[index % numbers.Length])));
    }

    private static (string Before, string? After) Cut(string text, char separator) =>
        text.Split(separator, 2) is [var before, var after] ? (before, after) : (text, null);
}
