namespace Holdfast.Operations;

/// <summary>What a command needs from the store about its keys.</summary>
internal enum Reads : byte
{
    /// <summary>It replaces them, whatever they had.</summary>
    Nothing,

    /// <summary>Whether they exist, their versions and their expiries.</summary>
    Metadata,
    Values,
}
