using Holdfast.Peers;

namespace Holdfast.Naming;

/// <summary>How the listing key of this instance relates to those of its peers.</summary>
public enum SecretPhase
{
    /// <summary>The peers are not known yet.</summary>
    Unknown,

    /// <summary>A peer has only the previous secret of this instance, so new names are sealed with that.</summary>
    Waiting,

    /// <summary>A peer has an unrelated secret. No name is replaced, or the two would hide keys from each other with each read.</summary>
    Disputed,

    Agreed,
}

internal static class SecretPhases
{
    /// <param name="instances">This one first. Empty if it is alone, and null if that is not known yet.</param>
    public static SecretPhase Of(IReadOnlyList<InstanceRow>? instances) =>
        instances switch
        {
            null => SecretPhase.Unknown,
            [var own, ..] when instances.Any(own.HasOtherSecretThan) => SecretPhase.Disputed,
            [var own, ..] when instances.Any(own.ReplacesSecretOf) => SecretPhase.Waiting,
            _ => SecretPhase.Agreed,
        };
}
