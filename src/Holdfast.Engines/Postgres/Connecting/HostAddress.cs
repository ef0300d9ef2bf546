using System.Globalization;

namespace Holdfast.Engines.Postgres.Connecting;

/// <param name="Name">A host name, an IP address, or the folder of a Unix socket.</param>
public sealed record HostAddress(string Name, int Port)
{
    public bool IsSocket => Path.IsPathRooted(Name) || Name.StartsWith('@');

    /// <summary>Reads <c>name</c>, <c>name:port</c>, <c>[::1]:port</c> or <c>::1</c>.</summary>
    /// <exception cref="FormatException">The message quotes nothing, because a misplaced password can end up here.</exception>
    public static HostAddress Parse(string text, int defaultPort)
    {
        int colon = text.LastIndexOf(':');
        bool hasPort = colon >= 0 && (text.IndexOf(':', StringComparison.Ordinal) == colon || text[..colon].EndsWith(']'));
        string name = (hasPort ? text[..colon] : text).Trim('[', ']');
        if (!name.StartsWith('/') && name.Any(letter => !char.IsAsciiLetterOrDigit(letter) && !".-_:%".Contains(letter)))
        {
            throw new FormatException("a host is no name, address or folder of a socket");
        }

        return new HostAddress(name.Length == 0 ? "localhost" : name, hasPort ? ParsePort(text[(colon + 1)..]) : defaultPort);
    }

    public static int ParsePort(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) && port > 0
            ? port
            : throw new FormatException("a port is no number from 1 to 65535. In a password, write / as %2F and ? as %3F");

    /// <summary>Whether an operator's text means this host, with or without its port.</summary>
    public bool IsCalled(string text) =>
        text.Equals(Name, StringComparison.OrdinalIgnoreCase) || text.Equals(ToString(), StringComparison.OrdinalIgnoreCase);

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{(Name.Contains(':') ? $"[{Name}]" : Name)}:{Port}");
}
