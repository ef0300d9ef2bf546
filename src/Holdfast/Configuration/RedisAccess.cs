using System.Text;
using Holdfast.Access;

namespace Holdfast.Configuration;

/// <summary>Collects what a <c>redis.conf</c> forbids: its <c>user</c>, <c>aclfile</c> and <c>rename-command</c> lines.</summary>
/// <param name="requirePass">Null if the file has no <c>requirepass</c>, or an empty one.</param>
/// <param name="hasAllChannelsAtFirst">True for <c>acl-pubsub-default allchannels</c>.</param>
internal sealed class RedisAccess(string? requirePass, bool hasAllChannelsAtFirst)
{
    /// <summary>Takes the place of <c>requirepass</c> in an <c>aclfile</c>.</summary>
    public const string PasswordLine = "user default on >PASSWORD ~* &* +@all";

    private static readonly string[] s_flushes = ["FLUSHDB", "FLUSHALL"];

    /// <summary>What HTTP offers too.</summary>
    private static readonly string[] s_overHttp = ["GET", "SET", "DEL"];

    private readonly Dictionary<string, (RedisLine Line, RedisUserLine Rules)> _users = [];
    private readonly Dictionary<string, string> _renamed = [];
    private RedisLine? _flushTurnedOff;

    /// <summary>Whether a line describes the user <c>default</c>. Redis then ignores <c>requirepass</c>.</summary>
    public bool ReplacesRequirePass => Default is not null;

    private RedisUserLine? Default => _users.GetValueOrDefault(RedisUsers.DefaultName).Rules;

    /// <summary>The password of a user <c>default</c> that means the same as <c>redis.password</c>.</summary>
    private string? PlainPassword => Default is { HasAllRights: true } user ? user.FindOnlyPassword(requirePass) : null;

    /// <summary>One setting turns both flushes off, unless one of them has got another name.</summary>
    private bool TurnsFlushesOff =>
        _flushTurnedOff is not null && !s_flushes.Any(name => _renamed.GetValueOrDefault(name) is [_, ..]);

    /// <summary>Returns the lines of the file that an <c>aclfile</c> names.</summary>
    /// <exception cref="FormatException">The file cannot be read, or has other lines than users.</exception>
    public static List<RedisLine> ReadUserFile(string path)
    {
        string text;
        try
        {
            text = Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(RedisFile.Read(path)));
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            throw new FormatException(
                "that file is missing, or this user may not read it: mount it, and check its mode",
                unreadable
            );
        }

        // Unlike a redis.conf, that file knows no quotes.
        return
        [
            .. from line in text.Split('\n').Index()
            let words = line.Item.Split(RedisWords.Blanks, StringSplitOptions.RemoveEmptyEntries)
            where words is not ([] or [['#', ..], ..])
            select words[0] == "user"
                ? new RedisLine($"{path}:{line.Index + 1}", "user", words[1..])
                : throw new FormatException($"line {line.Index + 1} of that file does not begin with 'user': correct it"),
        ];
    }

    /// <exception cref="FormatException">Holdfast cannot take the line.</exception>
    public void AddUser(RedisLine line)
    {
        RedisUserLine rules = new(line.Values, hasAllChannelsAtFirst);
        if (rules is { Name: RedisUsers.DefaultName, User.Hashes: null } && requirePass is not null)
        {
            throw new FormatException(
                "Holdfast cannot honour this: its 'nopass' makes Redis ignore requirepass. Remove this line to require the password, or remove requirepass"
            );
        }

        if (!_users.TryAdd(rules.Name, (line, rules)))
        {
            throw new FormatException("an earlier line has the same user, which Redis refuses too: join the two lines");
        }
    }

    /// <summary>Call this after the users of an <c>aclfile</c> were added. Redis gives a file without <c>default</c> an open one.</summary>
    /// <inheritdoc cref="AddUser" path="/exception"/>
    public void CheckUserFile()
    {
        if (Default is null && requirePass is not null)
        {
            throw new FormatException(
                "Holdfast cannot honour this: that file has no user 'default', so Redis ignores requirepass, and serves everybody without a password. "
                    + $"Add '{PasswordLine}' to that file, and check that your clients send the password. "
                    + "If all clients log in with a user name, add 'user default off' instead"
            );
        }
    }

    /// <inheritdoc cref="AddUser"/>
    public void Rename(RedisLine line)
    {
        if (line.Values is not [var from, var to])
        {
            throw new FormatException("needs a command and its new name. To turn the command off, give it the name \"\"");
        }

        // If an earlier line has renamed the command, this line uses the new name.
        var own = _renamed.FirstOrDefault(one => one.Value.Equals(from, StringComparison.OrdinalIgnoreCase)).Key
            ?? from.ToUpperInvariant();
        if (own.Contains('|', StringComparison.Ordinal) || !RedisCommandNames.Contains(own.ToLowerInvariant()))
        {
            throw new FormatException(RedisCommandNames.Mistake);
        }

        _renamed[own] = to;
        _flushTurnedOff = to == "" && s_flushes.Contains(own) ? line : _flushTurnedOff;
    }

    /// <summary>What Holdfast's own settings can say.</summary>
    public IEnumerable<(string Option, string Path, string Text)> ListSettings()
    {
        if (PlainPassword is { } password)
        {
            yield return ($"{_users[RedisUsers.DefaultName].Line}", "redis.password", password);
        }

        if (TurnsFlushesOff)
        {
            yield return ($"{_flushTurnedOff}", "redis.allow_flush", "false");
        }
    }

    /// <summary>Sets the rest, after all settings are known. Returns an error, or null.</summary>
    public string? Apply(HoldfastOptions options)
    {
        options.Redis.RenamedCommands = _renamed.Where(one => !TurnsFlushesOff || !s_flushes.Contains(one.Key)).ToDictionary();

        var users = _users
            .Values.Select(one => one.Rules)
            .Where(rules => rules != Default)
            .Select(rules => rules.User)
            .OfType<RedisUser>()
            .ToList();
        var ofDefault = Default is null ? new(Passwords.Holder, Hashes: null) : Default.User;
        var hasOtherLogin = (options.Redis.Password ?? options.AccessFile) is not null;
        var isOpen = ofDefault is { Hashes: null };

        // Redis's default user is open. Here it must not get around a password that the operator has set in another way.
        var needsDefault = isOpen
            ? !hasOtherLogin && (users.Count > 0 || Default is { HasAllRights: false })
            : PlainPassword is null;
        users.AddRange(needsDefault && ofDefault is not null ? [ofDefault] : []);
        options.Users = users.Count > 0 ? new(users) : null;

        var place = _users.Values.FirstOrDefault().Line;
        return users.Count == 0 && !isOpen && !hasOtherLogin
                ? $"{place}: Holdfast cannot honour this: no user can log in. Give one 'on' and a password"
            : options.Service.ServesHttp && users.Exists(user => user.Caller.Commands is not null)
                ? $"{place}: Holdfast cannot honour this: its rules for commands would not hold over HTTP. Turn http.enabled off, or use access.file"
            : options.Service.ServesHttp && s_overHttp.FirstOrDefault(_renamed.ContainsKey) is { } renamed
                ? $"rename-command {renamed}: Holdfast cannot honour this: HTTP would still offer that command. Turn http.enabled off, or remove that line"
            : null;
    }
}
