using System.Text;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>A pattern for the names of commands or settings, which match in any case.</summary>
internal sealed class NamePattern(byte[] lowerCase)
{
    public static NamePattern At(Call call, int index) =>
        new(Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(ScanOptions.PatternAt(call, index).Span).ToLowerInvariant()));

    public bool Matches(string name) => Glob.Matches(lowerCase, Encoding.Latin1.GetBytes(name.ToLowerInvariant()));
}
