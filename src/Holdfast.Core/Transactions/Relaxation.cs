namespace Holdfast.Transactions;

/// <summary>
/// What a single command accepts in place of atomicity, on a store that cannot offer that. A transaction or script accepts neither. The manual
/// names the commands.
/// </summary>
[Flags]
public enum Relaxation
{
    None = 0,

    /// <summary>Another instance may write the key between the command's read and its write.</summary>
    ReadThenWrite = 1,

    /// <summary>The command changes its keys one after the other.</summary>
    KeyByKey = 2,
}
