namespace Holdfast.Storage;

/// <summary>Why a store does not meet a <see cref="Need"/>, in the store's own words. Clients and operators read it.</summary>
/// <param name="Cause">Without a full stop. It may contain <see cref="Asked"/>.</param>
/// <param name="Remedy">Whole sentences that say what to do.</param>
public sealed record Limitation(string Cause, string Remedy)
{
    /// <summary>Stands for what the client has asked for, such as the name of a command.</summary>
    public const string Asked = "{asked}";

    /// <param name="asked">Has nothing that a client sent.</param>
    public string CauseFor(string asked) => Cause.Replace(Asked, asked, StringComparison.Ordinal);

    /// <summary>The cause and the remedy.</summary>
    /// <inheritdoc cref="CauseFor"/>
    public string Explain(string asked) => $"{CauseFor(asked)}. {Remedy}";
}
