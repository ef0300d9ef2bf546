using System.Net;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Access;

/// <summary><c>redis.password</c>. Thread-safe.</summary>
internal sealed class Password(string text, TimeProvider time)
{
    private readonly Guesses _guesses = new();
    private readonly long _started = time.GetTimestamp();
    private volatile string _credential = CredentialOf(text);

    /// <summary>Has the name and the rights that Redis gives for <c>requirepass</c>.</summary>
    public static Caller Holder { get; } =
        new(
            "default",
            Enum.GetValues<Rights>().Aggregate((all, one) => all | one),
            [
                [],
            ]
        );

    /// <summary>Returns whether the password was another one before.</summary>
    public bool Change(string next) => Interlocked.Exchange(ref _credential, CredentialOf(next)) != _credential;

    /// <param name="credential">What <see cref="AccessList"/> makes of the text that the client has sent.</param>
    /// <param name="wait">For so long, the client must not learn the result.</param>
    public bool Check(string credential, IPAddress? client, out TimeSpan wait)
    {
        var isRight = CryptographicOperations.FixedTimeEquals(
            MemoryMarshal.AsBytes(credential.AsSpan()),
            MemoryMarshal.AsBytes(_credential.AsSpan())
        );
        wait = _guesses.Note(client, isRight, time.GetElapsedTime(_started));
        return isRight;
    }

    private static string CredentialOf(string password) => AccessList.CredentialOf(Encoding.UTF8.GetBytes(password));
}
