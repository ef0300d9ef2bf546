using Holdfast.Operations;

namespace Holdfast.Redis.Commands;

/// <summary>Ends a command with an error reply.</summary>
/// <param name="message">The reply. It starts with a code, such as <c>ERR</c>, and never contains a key or a value.</param>
internal sealed class CommandException(string message, Outcome outcome = Outcome.Invalid) : Exception(message)
{
    public Outcome Outcome => outcome;
}
