using System.Globalization;
using System.Text;
using Holdfast.Access;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Values;

namespace Holdfast.Protocols.Resp.Commands;

/// <summary>What a client has told its connection, and a new link must be told again.</summary>
/// <remarks>It has the client's token, so it has no text for a log.</remarks>
public sealed record Handshake
{
    public static Handshake None { get; } = new();

    public byte[]? Token { get; private init; }

    public bool IsResp3 { get; private init; }

    public int Database { get; init; }

    public bool SkipsPushes => IsResp3 && WaitingPush.IsSkippedBy(LibraryName, LibraryVersion);

    public string? LibraryName { get; private init; }

    /// <summary>Null for the user <c>default</c>.</summary>
    private byte[]? User { get; init; }

    private string? Name { get; init; }

    private string? LibraryVersion { get; init; }

    public static bool MayBeChangedBy(string name) => name is "AUTH" or "HELLO" or "SELECT" or "CLIENT" or "RESET";

    /// <summary>The handshake after a command that has run, with this reply.</summary>
    /// <param name="name">In capitals. Empty if the number of arguments is wrong.</param>
    public Handshake After(string name, Arguments arguments, ReadOnlySpan<byte> reply) =>
        name switch
        {
            "HELLO" => AfterHello(arguments, reply),
            "SELECT" when reply[0] == '-' => this with { Database = RefusedSelect.DatabaseAfter(arguments, Database) },
            _ when reply[0] == '-' => this,
            "AUTH" => AfterLogin(arguments.Count == 3 ? arguments[1] : default, arguments[arguments.Count - 1]),
            "SELECT" => this with { Database = (int)(Integers.Parse(arguments[1].Span) ?? 0) },
            "RESET" => new() { LibraryName = LibraryName, LibraryVersion = LibraryVersion },
            "CLIENT" when arguments.Is(1, "SETNAME"u8) => this with { Name = TextOf(arguments[2]) },
            "CLIENT" when arguments.Is(1, "SETINFO"u8) && arguments.Is(2, "LIB-NAME"u8) => this with
            {
                LibraryName = TextOf(arguments[3]),
            },
            "CLIENT" when arguments.Is(1, "SETINFO"u8) => this with { LibraryVersion = TextOf(arguments[3]) },
            _ => this,
        };

    /// <summary>The commands that tell it to a new link. The login always has a user, because an instance without a password accepts only <c>default</c>.</summary>
    public IEnumerable<Arguments> ToCommands()
    {
        Arguments?[] commands =
        [
            Token is null ? null : new Arguments(["AUTH"u8.ToArray(), User ?? "default"u8.ToArray(), Token]),
            IsResp3 ? Arguments.Of("HELLO", "3") : null,
            Database is 0 or RefusedSelect.NoDatabase
                ? null
                : Arguments.Of("SELECT", Database.ToString(CultureInfo.InvariantCulture)),
            Name is null ? null : Arguments.Of("CLIENT", "SETNAME", Name),
            LibraryName is null ? null : Arguments.Of("CLIENT", "SETINFO", "LIB-NAME", LibraryName),
            LibraryVersion is null ? null : Arguments.Of("CLIENT", "SETINFO", "LIB-VER", LibraryVersion),
        ];
        return commands.OfType<Arguments>();
    }

    public override string ToString() => nameof(Handshake);

    private static string? TextOf(ReadOnlyMemory<byte> name) => name.IsEmpty ? null : Encoding.Latin1.GetString(name.Span);

    /// <summary>No caller has a longer name, so such a name need not take up memory.</summary>
    private Handshake AfterLogin(ReadOnlyMemory<byte> user, ReadOnlyMemory<byte> token) =>
        this with
        {
            User = user.Length is > 0 and <= AccessList.MaxNameLength ? user.ToArray() : null,
            Token = token.ToArray(),
        };

    /// <summary>An option holds even if a later one is wrong. The error tells which one that was.</summary>
    private Handshake AfterHello(Arguments arguments, ReadOnlySpan<byte> reply)
    {
        var hasBadToken = reply.StartsWith("-WRONGPASS"u8);
        var hasBadName = reply.StartsWith("-ERR Client names"u8) || reply.StartsWith("-ERR the name"u8);
        var hasReadOptions =
            reply[0] != '-' || hasBadToken || hasBadName || reply.StartsWith("-ERR Syntax"u8) || reply.StartsWith("-NOAUTH"u8);
        var next = this;
        for (var index = 2; index < arguments.Count && hasReadOptions; index++)
        {
            if (arguments.Is(index, "AUTH"u8) && index + 2 < arguments.Count && !hasBadToken)
            {
                next = next.AfterLogin(arguments[index + 1], arguments[index + 2]);
                index += 2;
            }
            else if (arguments.Is(index, "SETNAME"u8) && index + 1 < arguments.Count && !hasBadName)
            {
                next = next with { Name = TextOf(arguments[++index]) };
            }
            else
            {
                break;
            }
        }

        return reply[0] == '-' ? next : next with { IsResp3 = reply[0] == '%' };
    }
}
