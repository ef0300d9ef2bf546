using Holdfast.Limiting;
using Holdfast.Operations;

namespace Holdfast.Protocols.Resp.Commands;

/// <summary>Ends one command with an error reply. The other commands of its transaction go on, as in Redis.</summary>
/// <param name="message">The reply. It starts with a code, such as <c>ERR</c>, and never contains a key or a value.</param>
/// <param name="refusal">Null for an error that Redis gives too.</param>
public sealed class CommandException(string message, Outcome outcome = Outcome.Invalid, Refusal? refusal = null)
    : Exception(message)
{
    public Outcome Outcome => outcome;

    public Refusal? Refusal => refusal;
}
