using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Messaging;
using Holdfast.Move.Old;
using Holdfast.Options;
using Holdfast.Storage;
using static System.FormattableString;

namespace Holdfast.Move.Checks;

/// <summary>Holds the habits of a site against a configuration, and proposes the settings that it lacks.</summary>
/// <param name="access">The logins that Holdfast will accept; null if it will need none.</param>
internal sealed class SettingsCheck(HoldfastOptions options, AccessControl? access, Intake intake, CheckReport report)
{
    public const string ListingKeyFile = "/etc/holdfast/listing.key";
    public const string CreateListingKey = $"holdfast listing-key {ListingKeyFile}";

    private const string PasswordFile = "/etc/holdfast/password";
    private const string AccessFile = "/etc/holdfast/access";
    private const int SentinelPort = 26379;

    private readonly RedisUrl _url = RedisUrl.Parse(options.Move.From!);

    public void Run(OldHabits habits)
    {
        ProposeListeners(habits.Setup);
        ProposeSource();
        CheckPassword(habits);
        CheckUsers(habits.Clients.Users);
        CheckConnections(habits.Clients);
        CheckEviction(habits);
        CheckKeyEvents(habits);
        CheckListing(habits);
        CheckFlushes(habits);
        CheckDatabases(habits);
    }

    private void Propose(string path, string value, string comment) => report.Settings[path] = new(value, comment);

    private void ProposeListeners(OldSetup old)
    {
        var isOverSocket = _url.Servers is [UnixDomainSocketEndPoint];
        if (!options.Redis.HasListener && (!isOverSocket || old.HasPort))
        {
            Propose("redis.listen_port", FreePort(RedisOptions.UsualPort), "on loopback, unless you set redis.listen_address");
        }

        if (!options.Redis.HasListener && (isOverSocket || old.HasSocket))
        {
            Propose(
                "redis.socket",
                "/run/holdfast/redis.sock",
                "set redis.socket_group too; with systemd, see docs/operate/servers.md"
            );
        }
        else if (old.HasSocket && options.Redis.Socket is null)
        {
            report.Notes.Add("The old store also listens on a Unix socket. If clients use that, set redis.socket.");
        }

        if (options.Redis.SentinelPort is null && (_url.SentinelName is not null || old.HasSentinels))
        {
            Propose("redis.sentinel_port", FreePort(SentinelPort), "for clients that ask a Sentinel");
            if (_url.SentinelName is { } name)
            {
                Propose("redis.sentinel_name", $"\"{JsonEncodedText.Encode(name)}\"", "as in their settings");
            }
            else
            {
                report.Notes.Add(
                    "Sentinels watch the old store. If they do not call it 'mymaster', set redis.sentinel_name to their name for it."
                );
            }
        }
    }

    /// <summary>The usual port, or the next one that the old store does not have on this machine.</summary>
    private string FreePort(int usual)
    {
        var taken = _url
            .Servers.OfType<DnsEndPoint>()
            .Where(server => Hosts.IsLoopback(server.Host))
            .Select(server => server.Port)
            .ToList();
        return Invariant($"{Enumerable.Range(usual, taken.Count + 1).Except(taken).First()}");
    }

    private void ProposeSource()
    {
        var user = _url.User is null ? "" : $"{Uri.EscapeDataString(_url.User)}:@";
        Propose(
            "move.from",
            $"\"{_url.ToString().Replace("://", $"://{user}", StringComparison.Ordinal)}\"",
            "remove all move.* settings after the move"
        );
        if (_url.Password is not null && options.Move.Password is null)
        {
            Propose("move.password_file", "/etc/holdfast/old-password", "write the password of the URL into it");
        }
    }

    private void CheckPassword(OldHabits habits)
    {
        var hasTokens = access?.HasTokens is true;
        if ((options.Move.Password ?? _url.Password) is not { } password)
        {
            if (hasTokens)
            {
                report.Notes.Add(
                    "The old store needs no password, but Holdfast will. Give it to the application when you switch."
                );
            }
            else if (habits.HasLogins && habits.Clients.Users is null or [])
            {
                report.Notes.Add(
                    "The old store needs no password, but clients have sent one. If they log in as another user than 'default', "
                        + "set redis.password to theirs."
                );
            }
        }
        else if (!hasTokens || !Accepts(password))
        {
            // The move can have a user of its own, and then the application has another password.
            if (hasTokens && (options.Redis.Password is not null || habits.IsHoldfast || _url.User is not (null or "default")))
            {
                report.Notes.Add(
                    "Holdfast will not accept the password of this check. Make sure that it accepts the application's."
                );
                return;
            }

            report.Problems.Add(
                "The old store needs a password, and Holdfast would refuse an application that sends it. Set redis.password_file."
            );
            Propose("redis.password_file", PasswordFile, "write the application's password into it");
        }
    }

    private bool Accepts(string password) =>
        access!.Accepts(AccessList.CredentialOf(Encoding.UTF8.GetBytes(password)), _url.User);

    private void CheckUsers(IReadOnlyList<AclUser>? users)
    {
        if (users is null)
        {
            report.Notes.Add(
                "The old store does not tell its ACL users. If an application has a user of its own, "
                    + "add it to access.file with 'holdfast token NAME --ask-password'."
            );
            return;
        }

        foreach (var user in users)
        {
            var name = SettingFormat.Abbreviate(user.Name);
            var accepted = user.Hashes.Count(hash => access?.Accepts(hash, user.Name) is true);
            var remedy = $"If an application uses it, run '{user.ToCommand(options.AccessFile ?? AccessFile)}'.";
            if (user.Hashes.Count == 0)
            {
                report.Notes.Add(
                    $"The ACL user {name} takes any password, but Holdfast must know the one that it sends. {remedy}"
                );
            }
            else if (accepted == user.Hashes.Count)
            {
                report.Notes.Add($"The ACL user {name} can log in to Holdfast with its password.");
            }
            else if (accepted > 0 || user.Name == _url.User) // one password may be retired, and the move may have a user of its own
            {
                report.Notes.Add($"The ACL user {name} has a password that Holdfast would refuse. {remedy}");
            }
            else
            {
                report.Problems.Add($"The ACL user {name} could not log in to Holdfast. {remedy}");
                if (options.AccessFile is null)
                {
                    Propose("access.file", AccessFile, "'holdfast token' creates it; every client must then log in");
                }
            }
        }
    }

    private void CheckConnections(OldClientRules old)
    {
        if (old.IdleSeconds > 0 && options.Redis.IdleTimeout == TimeSpan.Zero)
        {
            Propose("redis.idle_timeout", Invariant($"{old.IdleSeconds}"), "as 'timeout' of the old store");
        }

        if (old.HasTlsPort && options.Service.TlsCertificatePath is null)
        {
            report.Notes.Add("The old store has a TLS port. If clients use that, set tls.cert, tls.key and redis.tls_port.");
        }
    }

    private void CheckEviction(OldHabits habits)
    {
        if (habits is not { Eviction: { } policy, KeysWithoutTtl: > 0 and var keys })
        {
            return;
        }

        var finding = Invariant(
            $"{keys:N0} {(keys == 1 ? "key has" : "keys have")} no TTL, and the old store evicts such keys ({policy}). Holdfast never evicts"
        );
        if (options.Redis.DefaultTtl is { IsNever: false })
        {
            report.Notes.Add(
                $"{finding}. redis.default_ttl gives a TTL to new strings, but not to other types or the keys that move in."
            );
            return;
        }

        report.Problems.Add(
            $"{finding}, so they would fill its disk. Leave the cache on a Redis of its own, or set redis.default_ttl."
        );
        Propose("redis.default_ttl", "30d", "for strings that are written without a TTL: choose your own");
    }

    /// <summary>Without subscribers, nobody misses them.</summary>
    private void CheckKeyEvents(OldHabits habits)
    {
        const string Setting = "redis.notify_keyspace_events";
        var given = options.Redis.NotifyKeyspaceEvents;
        if (!habits.HasSubscribers)
        {
            return;
        }

        if ((given is null ? habits.Setup.KeyEvents : KeyEventClasses.Parse(given)) is not { } events)
        {
            report.Notes.Add($"The old store does not tell its {KeyEventClasses.Name}. If it sends key events, set {Setting}.");
            return;
        }

        if (given is null && (events.SendsDel || events.SendsExpired))
        {
            report.Problems.Add(
                $"The old store sends key events ({events.Letters}), and Holdfast would send none. Set {Setting}."
            );
            Propose(Setting, $"\"{events.Letters}\"", "as in the old store");
        }

        if (events.SendsExpired && intake.CanList && options.ListingKeyFile is null)
        {
            report.Problems.Add(
                "After the move, the event 'expired' would come only when a command meets its key. Set listing.key_file."
            );
            ProposeListingKey();
        }

        if (events.SendsDel || events.NamesMore)
        {
            report.Notes.Add(
                "Of all key events, Holdfast sends only 'del' and 'expired'. Check that no subscriber needs others."
            );
        }
    }

    /// <summary>An application may use a database that is empty just now. Those with keys are problems of the report already.</summary>
    private void CheckDatabases(OldHabits habits)
    {
        var needed = Math.Min(Math.Max(habits.Setup.DatabaseCount, habits.LastDatabase + 1), Databases.MaxCount);
        if (needed > options.Redis.DatabaseCount)
        {
            Propose("redis.databases", Invariant($"{needed}"), "for the databases of the old store");
        }
    }

    private void CheckFlushes(OldHabits habits)
    {
        if (habits.HasFlushes && options.Redis.AllowsFlush is not true)
        {
            report.Notes.Add(
                options.Redis.AllowsFlush is false
                    ? "A client has flushed the old store. Holdfast will refuse that, because redis.allow_flush is false."
                    : "A client has flushed the old store. Holdfast will refuse that for a database with live sessions, "
                        + "so give the application's cache a database of its own."
            );
        }

        if (options.Redis.AllowsFlush is false || habits.Setup.DisabledFlushes is not [_, ..] disabled)
        {
            return;
        }

        var allowed = options.Redis.AllowsFlush is true ? "flushes" : "a flush where it recognizes no session";
        var finding = $"The old store has turned off {string.Join(" and ", disabled)}, but Holdfast would allow {allowed}.";
        if (habits.HasFlushes)
        {
            report.Notes.Add(
                $"{finding} A client has flushed all the same. Unless your application needs that, set redis.allow_flush to false."
            );
        }
        else
        {
            report.Notes.Add($"{finding} Set redis.allow_flush to false.");
            Propose("redis.allow_flush", "false", "refuses FLUSHDB and FLUSHALL");
        }
    }

    private void ProposeListingKey() => Propose("listing.key_file", ListingKeyFile, $"'{CreateListingKey}' creates it");

    private void CheckListing(OldHabits habits)
    {
        if (habits.NeedsListing)
        {
            ProposeListingKey();
        }
        else if (intake.CanList && options.ListingKeyFile is null && !report.Settings.ContainsKey("listing.key_file"))
        {
            var withoutTtl =
                habits.KeysWithoutTtl == 0 ? "" : " Some keys have no TTL, and TYPO3 removes such sessions with SCAN.";
            report.Notes.Add(
                "SCAN and KEYS will be refused. Some programs send them rarely, such as Moodle to end all sessions."
                    + $"{withoutTtl} If your application needs SCAN or KEYS, set listing.key_file before the move: '{CreateListingKey}' creates it."
            );
        }
    }
}
