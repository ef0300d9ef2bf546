namespace Holdfast.Operations;

/// <summary>In what a single command may fall short of a transaction on a plain store. The manual says so for each of them.</summary>
[Flags]
internal enum Leniency
{
    None = 0,

    /// <summary>Another instance may write a plain key between the command's read and its write.</summary>
    ReadThenWrite = 1,

    /// <summary>It changes its keys one after the other.</summary>
    KeyByKey = 2,
}
