using YamlDotNet.Core;
using YamlDotNet.Core.Tokens;

namespace Holdfast.Configuration;

/// <summary>
/// Keeps a token until the parser has consumed it. YamlDotNet's parser looks ahead twice after a scalar with an anchor, and would
/// lose the comma in <c>{a: &amp;name 1, b: 2}</c>.
/// </summary>
internal sealed class YamlScanner(string text) : IScanner
{
    private readonly Scanner _scanner = new(new StringReader(text));

    public Mark CurrentPosition => _scanner.CurrentPosition;

    public Token? Current => _scanner.Current;

    public bool MoveNext() => _scanner.MoveNext();

    /// <summary>The parser never consumes the end of the stream, and expects no token after it.</summary>
    public bool MoveNextWithoutConsuming() => _scanner.Current is not (null or StreamEnd) || _scanner.MoveNextWithoutConsuming();

    public void ConsumeCurrent() => _scanner.ConsumeCurrent();
}
