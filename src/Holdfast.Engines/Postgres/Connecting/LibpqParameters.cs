using Npgsql;

namespace Holdfast.Engines.Postgres.Connecting;

/// <summary>Translates libpq's parameters and environment variables into settings of Npgsql.</summary>
internal static class LibpqParameters
{
    /// <summary>Npgsql's keyword for each parameter whose value means the same there, and libpq's variable for it.</summary>
    private static readonly Dictionary<string, (string Keyword, string? Variable)> s_parameters = new(StringComparer.Ordinal)
    {
        ["host"] = ("Host", "PGHOST"),
        ["port"] = ("Port", "PGPORT"),
        ["dbname"] = ("Database", "PGDATABASE"),
        ["user"] = ("Username", "PGUSER"),
        ["password"] = ("Password", "PGPASSWORD"),
        ["passfile"] = ("Passfile", "PGPASSFILE"),
        ["application_name"] = ("Application Name", "PGAPPNAME"),
        ["options"] = ("Options", "PGOPTIONS"),
        ["connect_timeout"] = ("Timeout", "PGCONNECT_TIMEOUT"),
        ["channel_binding"] = ("Channel Binding", "PGCHANNELBINDING"),
        ["target_session_attrs"] = ("Target Session Attributes", "PGTARGETSESSIONATTRS"),
        ["sslmode"] = ("SSL Mode", "PGSSLMODE"),
        ["sslrootcert"] = ("Root Certificate", "PGSSLROOTCERT"),
        ["sslcert"] = ("SSL Certificate", "PGSSLCERT"),
        ["sslkey"] = ("SSL Key", "PGSSLKEY"),
        ["sslpassword"] = ("SSL Password", null),
        ["sslnegotiation"] = ("SSL Negotiation", "PGSSLNEGOTIATION"),
        ["gssencmode"] = ("GSS Encryption Mode", "PGGSSENCMODE"),
    };

    /// <summary>With these, libpq would connect elsewhere or check more than Npgsql can.</summary>
    private static readonly string[] s_refusedVariables =
    [
        "PGHOSTADDR",
        "PGSERVICE",
        "PGREQUIRESSL",
        "PGREQUIREPEER",
        "PGSSLCRL",
        "PGSSLCRLDIR",
        "PGSSLCERTMODE",
        "PGSSLMINPROTOCOLVERSION",
        "PGSSLMAXPROTOCOLVERSION",
    ];

    /// <summary>Returns the parameters that the environment sets.</summary>
    /// <exception cref="FormatException">A variable cannot be honoured. The message names it, and quotes no value.</exception>
    public static Dictionary<string, string> FromEnvironment(Func<string, string?> variable)
    {
        if (Array.Find(s_refusedVariables, name => !string.IsNullOrEmpty(variable(name))) is { } refused)
        {
            throw new FormatException($"Holdfast does not support the environment variable {refused}: unset it");
        }

        // Npgsql reads this variable too, and would take the word for a file.
        if (variable("PGSSLROOTCERT") == "system")
        {
            throw new FormatException(
                "Holdfast does not support PGSSLROOTCERT=system: unset it, and add sslrootcert=system to the URL"
            );
        }

        Dictionary<string, string> values = new(StringComparer.Ordinal);
        foreach ((string name, (_, string? variableName)) in s_parameters)
        {
            if (variableName is not null && variable(variableName) is { Length: > 0 } value)
            {
                values[name] = value;
            }
        }

        return values;
    }

    /// <exception cref="FormatException">The message quotes no value.</exception>
    public static NpgsqlConnectionStringBuilder ToSettings(Dictionary<string, string> values)
    {
        NpgsqlConnectionStringBuilder settings = [];
        Complete(settings, values);
        return settings;
    }

    /// <summary>Adds the parameters that the settings do not have yet.</summary>
    /// <exception cref="FormatException">The message quotes no value.</exception>
    public static void Complete(NpgsqlConnectionStringBuilder settings, Dictionary<string, string> values)
    {
        List<string> added = [];
        foreach ((string name, string value) in values)
        {
            if (!s_parameters.TryGetValue(name, out (string Keyword, string? Variable) parameter))
            {
                throw new FormatException($"it has a parameter other than {string.Join(", ", s_parameters.Keys)}");
            }

            try
            {
                if (!settings.ShouldSerialize(parameter.Keyword))
                {
                    settings[parameter.Keyword] = name == "sslmode" ? value.Replace("-", "", StringComparison.Ordinal) : value;
                    added.Add(name);
                }
            }
            catch (ArgumentException)
            {
                string variable = parameter.Variable is null ? "" : $", or else the variable {parameter.Variable},";
                throw new FormatException($"the parameter {name}{variable} has a value that is not possible");
            }
        }

        // As in libpq: the system's authorities need the full check, and a named authority is always checked.
        if (added.Contains("sslrootcert") && settings.RootCertificate == "system")
        {
            (settings.RootCertificate, settings.SslMode) = (null, SslMode.VerifyFull);
        }
        else if (settings is { RootCertificate: not null, SslMode: SslMode.Require })
        {
            settings.SslMode = SslMode.VerifyCA;
        }
    }
}
