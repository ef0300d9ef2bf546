using System.Text;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>Builds a string within the limits of a script.</summary>
internal sealed class TextBuilder(ScriptMeter meter)
{
    private readonly StringBuilder _text = new();

    public int Length => _text.Length;

    public TextBuilder Add(char letter)
    {
        meter.Step();
        _text.Append(letter);
        return this;
    }

    public TextBuilder Add(ReadOnlySpan<char> text)
    {
        meter.Step(text.Length + 1);
        meter.ReserveText(text.Length);
        _text.Append(text);
        return this;
    }

    public string Finish()
    {
        meter.ReserveText(_text.Length);
        return _text.ToString();
    }
}
