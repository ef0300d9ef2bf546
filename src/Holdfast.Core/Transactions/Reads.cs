namespace Holdfast.Transactions;

/// <summary>What a command needs from the store about its keys.</summary>
public enum Reads : byte
{
    /// <summary>The command replaces its keys without a look.</summary>
    Nothing,

    /// <summary>Whether they exist, their versions and their expiries.</summary>
    Metadata,
    Values,
}
