using System.Globalization;
using System.Net;
using Holdfast.Options;
using Holdfast.Storage.Systems;

namespace Holdfast.Configuration;

/// <summary>Turns the configuration of a <c>redis-server</c> into settings. No message repeats a value, which may be a password.</summary>
internal sealed class RedisTranslation
{
    private static readonly SettingSource s_default = SettingSource.Default with { Place = "default of --redis-server" };

    private readonly Dictionary<string, RedisLine> _last = [];
    private readonly List<string> _unneeded = [];
    private readonly List<string> _unknownPlaces = [];
    private readonly RedisLineReader _read;
    private readonly RedisAccess _access;
    private readonly bool _isContainer;

    /// <summary>Under systemd, Redis ignores <c>daemonize</c>.</summary>
    private readonly bool _isSupervised;

    /// <param name="hasServiceManager">Whether systemd waits for a message from this process.</param>
    /// <param name="isContainer">The images of Redis and Valkey have the protected mode off by default.</param>
    public RedisTranslation(RedisLineReader read, bool isContainer, bool hasServiceManager = false)
    {
        (Errors, Warnings, _read, _isContainer) = ([.. read.Errors], [.. read.Warnings], read, isContainer);
        read.Lines.ForEach(line => _last[line.Name] = line);
        _isSupervised = Has("supervised", "systemd") || (Has("supervised", "auto") && hasServiceManager);
        var password = _last.GetValueOrDefault("requirepass")?.Values is [[_, ..] text] ? text : null;
        _access = new(password, hasAllChannelsAtFirst: Has("acl-pubsub-default", "allchannels"));
        TranslateAll(read.Lines.Where(line => line.Name is "rename-command" or "user" || _last[line.Name] == line));
        Settings.RemoveAll(setting => setting.Path == "redis.password" && _access.ReplacesRequirePass);
        Settings.AddRange(_access.ListSettings());

        if (_unneeded.Count > 0)
        {
            Warnings.Add($"Holdfast does not need these settings of Redis: {string.Join(", ", _unneeded.Distinct())}");
        }

        Warnings.AddRange(_unknownPlaces.Select(place => $"{place}: Holdfast knows no such setting of Redis, and ignores it"));
    }

    /// <summary>Where Redis would keep its data without a <c>dir</c>. Null to keep Holdfast's default.</summary>
    public string? WorkingFolder { get; init; }

    public List<(string Option, string Path, string Text)> Settings { get; } = [];

    public List<string> Errors { get; }

    public List<string> Warnings { get; }

    private bool HasTls => _last.TryGetValue("tls-port", out var port) && !port.Is("0");

    private bool NeedsClientCertificate => HasTls && !Has("tls-auth-clients", "no") && !Has("tls-auth-clients", "optional");

    /// <summary>Sets what has no source yet, so that the network reaches only the ports that Redis would serve.</summary>
    public void ApplyDefaults(HoldfastOptions options, Dictionary<string, SettingSource> sources)
    {
        var redis = options.Redis;
        SetDefault("http.enabled", () => options.Service.IsHttpEnabled = false);
        SetDefault("shutdown.drain", () => options.Shutdown.Drain = TimeSpan.Zero); // no balancer asks /readyz
        SetDefault("redis.listen_port", () => redis.ListenPort = Has("port", "0") ? null : RedisOptions.UsualPort);
        SetDefault("redis.listen_address", () => redis.ListenAddress = "::");
        SetDefault("redis.protected_mode", () => redis.IsProtected = !_isContainer);
        options.Storage.Embedded.ListsByDefault = true;
        options.Storage.Embedded.Site = new([.. ListFiles(options)], redis.Socket);
        if (WorkingFolder is not null)
        {
            SetDefault("storage.embedded.path", () => options.Storage.Embedded.Path = WorkingFolder);
        }

        if (_access.Apply(options) is { } error && Errors.Count == 0)
        {
            Errors.Add(error);
        }

        if (redis.IsProtected && !options.RequiresLogin && !Hosts.AreLoopback(redis.ListenAddress))
        {
            redis.ListenAddress = "localhost";
            var remedy =
                _last.ContainsKey("aclfile") && !Has("aclfile", "")
                    ? $"write '{RedisAccess.PasswordLine}' in the aclfile"
                    : "set requirepass";
            Warnings.Add($"protected-mode: only clients on loopback are served: {remedy} to serve the others");
        }

        if (
            _last.TryGetValue("maxmemory", out var limit)
            && !limit.Is("0")
            && options.Storage is { Engine: StorageEngine.Embedded, Embedded.MaxBytes: 0 }
        )
        {
            Warnings.Add(
                $"{limit}: bounds nothing, because sessions are on the disk: set storage.embedded.max_bytes, as with HOLDFAST__STORAGE__EMBEDDED__MAX_BYTES=1GiB"
            );
        }

        if (Has("requirepass", "") && !options.RequiresLogin)
        {
            Warnings.Add("requirepass: is empty, so no client needs a password: check the variable that should fill it");
        }

        if (!options.RequiresLogin)
        {
            Warnings.AddRange(
                from skipped in _read.FindSkippedPasswords()
                select $"{skipped.Include}: skips {Path.GetFileName(skipped.File)} for its dot, as Redis does, so no client needs the password "
                    + "in that file. Holdfast 0.6 has read it: rename the file, or include it by its name"
            );
        }

        void SetDefault(string path, Action set)
        {
            if (sources.TryAdd(path, s_default))
            {
                set();
            }
        }
    }

    private static FormatException Refuse(string remedy) => new($"Holdfast cannot honour this: {remedy}");

    /// <summary>A dash marks an address that the machine may lack. Holdfast allows that for the wildcard and for localhost.</summary>
    /// <remarks>On Redis, the wildcard of IPv6 serves no client of IPv4.</remarks>
    private static string AddressesOf(RedisLine bind)
    {
        var addresses = string.Join(' ', bind.Values).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var hasAllOfIPv4 = addresses.Any(address => address.TrimStart('-') is "*" or "0.0.0.0");
        return addresses.Length > 0
            ? string.Join(',', addresses.Select(HostOf))
            : throw Refuse("to open no port, write 'port 0'");

        string HostOf(string address) =>
            address.TrimStart('-') switch
            {
                "*" => "0.0.0.0",
                "::1" when address[0] == '-' => "localhost",
                var other
                    when other == "::*" || (IPAddress.TryParse(other, out var parsed) && parsed.Equals(IPAddress.IPv6Any)) =>
                    hasAllOfIPv4 ? "::" : Hosts.AllOfIPv6,
                var other => other,
            };
    }

    /// <summary>Returns null unless a setting may do something else than its writer expects.</summary>
    private static string? FindSurprise((string Path, string Text) setting) =>
        setting switch
        {
            ("redis.password", var text) when text != text.Trim() =>
                "begins or ends with white space, such as a carriage return. As in Redis, that is part of the password: remove it if authentication fails",
            _ => null,
        };

    private bool Has(string name, string value) => _last.TryGetValue(name, out var line) && line.Is(value);

    /// <summary>The files that may lie in <c>dir</c>. The admin socket does if that is the user's home, as on Debian.</summary>
    private IEnumerable<string> ListFiles(HoldfastOptions options) =>
        _last
            .Values.Where(line =>
                line.Name is "aclfile" or "logfile" or "pidfile" or "tls-ca-cert-dir"
                || line.Name.EndsWith("-file", StringComparison.Ordinal)
            )
            .SelectMany(line => line.Values)
            .Where(path => path != "" && !path.Contains('\0', StringComparison.Ordinal))
            .Select(path => Path.Combine(_read.Folder, path))
            .Concat(_read.Files)
            .Concat(
                options.Admin.Socket is { } socket ? [socket] : Platform.Current.DefaultSocketPaths(options.Service.ListenPort)
            );

    private void TranslateAll(IEnumerable<RedisLine> lines)
    {
        foreach (var line in lines)
        {
            try
            {
                Translate(line);
            }
            catch (FormatException refusal)
            {
                Errors.Add($"{line}: {refusal.Message}");
            }
        }
    }

    private void Translate(RedisLine line)
    {
        if (FindRemedy(line) is { } remedy)
        {
            throw Refuse(remedy);
        }

        if (SettingsOf(line) is { } settings)
        {
            Settings.AddRange(settings.Select(setting => ($"{line}", setting.Path, setting.Text)));
            Warnings.AddRange(settings.Select(FindSurprise).OfType<string>().Select(surprise => $"{line}: {surprise}"));
        }
        else if (line.Name == "user")
        {
            _access.AddUser(line);
        }
        else if (line.Name == "aclfile")
        {
            AddUserFile(line);
        }
        else if (line.Name == "rename-command")
        {
            _access.Rename(line);
        }
        else if (line.Name == "maxmemory-policy" && !line.Is("noeviction"))
        {
            Warnings.Add($"{line}: Holdfast evicts no key, so a cache without TTLs fills the disk: keep caches in Redis");
        }
        else if (RedisTuning.Contains(line.Name))
        {
            _unneeded.Add(line.Name);
        }
        else if (UnknownDirectives.FindObjection(line) is { } objection)
        {
            Errors.Add($"{line.Place}: {objection}");
        }
        else
        {
            _unknownPlaces.Add(line.Place);
        }
    }

    private void AddUserFile(RedisLine line)
    {
        if (line.Is(""))
        {
            return;
        }

        var errors = Errors.Count;
        TranslateAll(RedisAccess.ReadUserFile(RedisPaths.Combine(_read.Folder, line.Value)));
        if (Errors.Count == errors) // a refused line may be that of the user default
        {
            _access.CheckUserFile();
        }
    }

    /// <summary>Returns null unless Holdfast must refuse the line.</summary>
    private string? FindRemedy(RedisLine line) =>
        line.Name switch
        {
            "replicaof" or "slaveof" when !line.Is("no one") && !line.Is("") =>
                "it has no replicas. Let several instances share one PostgreSQL",
            "min-replicas-to-write" or "min-slaves-to-write" when !line.Is("0") => "use PostgreSQL with a synchronous standby",
            "cluster-enabled" when line.IsYes => RedisDirectives.AdviceFor(line.Name),
            "sentinel" => RedisDirectives.AdviceFor(line.Name),
            "daemonize" when line.IsYes && !_isSupervised => "it stays in the foreground. Write 'daemonize no'",
            "loadmodule" => "it has no modules. Keep Redis for the data of that module",
            "preload-file" when !line.Is("") =>
                "it cannot read the files of Redis. Remove this line, and move the sessions with move.from",
            "tls-port" when NeedsClientCertificate && !_last.ContainsKey("tls-ca-cert-file") =>
                "client certificates need tls-ca-cert-file. Set that, or 'tls-auth-clients no'",
            "tls-port" when NeedsClientCertificate && !Has("port", "0") =>
                "client certificates allow no plain port. Add 'port 0', or 'tls-auth-clients no'",
            "tls-key-file-pass" when HasTls => "give it a key without a passphrase",
            "tls-protocols" or "tls-ciphers" or "tls-ciphersuites" when HasTls && !line.Is("TLSv1.2 TLSv1.3") =>
                "choose protocols and ciphers in openssl.cnf",
            "tls-groups" or "tls-groups-mode" when HasTls && !line.Is("") && !line.Is("permissive") =>
                "choose the groups for the key exchange in openssl.cnf",
            "tls-auth-clients-user" when HasTls && !line.Is("off") => RedisDirectives.AdviceFor("user"),
            _ => null,
        };

    /// <summary>Returns null if Holdfast has no matching setting. Returns an empty list if the line needs no change of a setting.</summary>
    private (string Path, string Text)[]? SettingsOf(RedisLine line) =>
        line.Name switch
        {
            "requirepass" => line.Value == "" ? [] : [("redis.password", line.Value)],
            "port" => line.Is("0") ? [] : [("redis.listen_port", line.Value)],
            "bind" => [("redis.listen_address", AddressesOf(line))],
            "protected-mode" => [("redis.protected_mode", line.IsYes ? "true" : "false")],
            "unixsocket" => line.Is("") ? [] : [("redis.socket", RedisPaths.Combine(_read.Folder, line.Value))],
            "unixsocketperm" => line.Value.TrimStart('0') is [_, ..] mode ? [("redis.socket_mode", mode.PadLeft(3, '0'))] : [],
            "unixsocketgroup" => line.Is("") || !_last.ContainsKey("unixsocket") || Has("unixsocket", "")
                ? []
                : [("redis.socket_group", line.Value)],
            "dir" => _read.Folder == "" ? [] : [("storage.embedded.path", _read.Folder)],
            "supervised" when _isSupervised => [],
            "timeout" => [("redis.idle_timeout", line.Value)],
            "maxclients" => [("limits.max_connections", line.Value), ("limits.max_connections_per_client", line.Value)],
            "databases" => int.TryParse(line.Value, CultureInfo.InvariantCulture, out var count) && count is > 0 and <= 16
                ? []
                : [("redis.databases", line.Value)],
            "notify-keyspace-events" => line.Is("") ? [] : [("redis.notify_keyspace_events", line.Value)],
            "loglevel" =>
            [
                (
                    "log_level",
                    line.Value.ToLowerInvariant() switch
                    {
                        "verbose" or "notice" => "info",
                        "nothing" => "fatal",
                        var same => same,
                    }
                ),
            ],
            "tls-port" => HasTls ? [("redis.tls_port", line.Value)] : [],
            "tls-cert-file" => HasTls ? [("tls.cert", RedisPaths.Combine(_read.Folder, line.Value))] : [],
            "tls-key-file" => HasTls ? [("tls.key", RedisPaths.Combine(_read.Folder, line.Value))] : [],
            "tls-ca-cert-file" => NeedsClientCertificate ? [("tls.client_ca", RedisPaths.Combine(_read.Folder, line.Value))] : [],
            "tls-auth-clients" or "tls-auth-clients-user" or "tls-ca-cert-dir" or "tls-key-file-pass" => [],
            "tls-protocols" or "tls-ciphers" or "tls-ciphersuites" or "tls-groups" or "tls-groups-mode" or "preload-file" => [],
            "replicaof" or "slaveof" or "min-replicas-to-write" or "min-slaves-to-write" or "acl-pubsub-default" or "daemonize" =>
                [],
            _ => null,
        };
}
