namespace Holdfast.Cli;

/// <summary>Takes what a command tells its operator outside the log of a running server, such as the mistakes of a configuration.</summary>
internal interface IMessages
{
    void Inform(IEnumerable<string> lines);

    void Warn(IEnumerable<string> warnings);

    /// <summary>For mistakes that begin with their place, such as <c>FILE:LINE:</c>.</summary>
    void ListErrors(IEnumerable<string> errors);

    /// <summary>Says why the command ends.</summary>
    void Fail(string reason);
}
