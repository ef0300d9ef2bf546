using System.Text;

namespace Holdfast.Access;

/// <summary>Holds the valid passwords, and the last login with each password. Thread-safe, with one change at a time.</summary>
public sealed class Passwords
{
    private const string Marker = "default:";

    private readonly TimeProvider _time;
    private volatile OrderedDictionary<string, Entry> _byHash = [];

    /// <inheritdoc cref="Change"/>
    public Passwords(string text, bool isFile, TimeProvider time)
    {
        _time = time;
        Change(text, isFile);
    }

    /// <summary>Has the name and the rights that Redis gives for <c>requirepass</c>.</summary>
    public static Caller Holder { get; } =
        new(
            "default",
            Enum.GetValues<Rights>().Aggregate((all, one) => all | one) & ~Rights.Users,
            [
                [],
            ]
        );

    /// <summary>Whether <see cref="LogIn"/> has returned this credential. It outlasts its password, as a login on Redis does.</summary>
    public static bool HasIssued(string? credential) => credential?.StartsWith(Marker, StringComparison.Ordinal) is true;

    /// <summary>Sets the passwords. One that moves to another line keeps its last use.</summary>
    /// <param name="isFile">Whether the text is that of a <see cref="PasswordFile"/>.</param>
    /// <returns>Whether there were other passwords before.</returns>
    public bool Change(string text, bool isFile)
    {
        var before = _byHash;
        OrderedDictionary<string, Entry> next = new(new ConstantTimeComparer());
        foreach (var (number, line) in isFile ? PasswordFile.LinesOf(text) : [(1, text)])
        {
            var hash = AccessList.CredentialOf(Encoding.UTF8.GetBytes(line));
            var name = isFile ? $"password line {number}" : "password";
            if (!next.TryAdd(hash, new(Marker + hash, name, before.GetValueOrDefault(hash)?.Last ?? new(_time))))
            {
                next[hash] = next[hash] with { Name = $"{next[hash].Name} = {name}" }; // the operator must remove both
            }
        }

        _byHash = next;
        return !before.Keys.SequenceEqual(next.Keys);
    }

    /// <summary>Returns the credential of the client, or null for a wrong password.</summary>
    /// <param name="hash">What <see cref="AccessList"/> makes of the text that the client has sent.</param>
    public string? LogIn(string hash, LoginAttempt attempt)
    {
        _byHash.TryGetValue(hash, out var entry);
        entry?.Last.Note(attempt.Client, attempt.Description);
        return entry?.Credential;
    }

    /// <param name="connections">The credential of each open connection.</param>
    public List<Usage> ReadUsage(IEnumerable<string?> connections)
    {
        var counts = connections.Where(HasIssued).CountBy(credential => credential!).ToDictionary();
        List<Usage> all = [];
        foreach (var entry in _byHash.Values)
        {
            counts.Remove(entry.Credential, out var count);
            all.Add(entry.Last.ToUsage(entry.Name, count));
        }

        return counts.Count == 0 ? all : [.. all, new("removed passwords", counts.Values.Sum(), null, null)];
    }

    private sealed record Entry(string Credential, string Name, LastUse Last);
}
