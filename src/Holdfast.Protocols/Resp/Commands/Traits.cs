namespace Holdfast.Protocols.Resp.Commands;

/// <summary>Where a command may run, if that differs from the usual.</summary>
[Flags]
public enum Traits
{
    None = 0,

    /// <summary>It changes keys, and may do that on a store that does not meet <see cref="Storage.Need.Conditions"/>.</summary>
    NeedsNoCondition = 1,
    BeforeLogin = 2,

    /// <summary>It runs at once between MULTI and EXEC.</summary>
    NeverQueued = 4,
    NotInScripts = 8,

    /// <summary>Within MULTI, it ends that and all watches, whatever its reply.</summary>
    EndsTransaction = 16,

    /// <summary>It runs alone in a pipeline even with one key, because it changes the connection or touches other keys.</summary>
    Alone = 32,

    /// <summary>If it is refused, the transaction ends too. A client takes any reply to it for that end.</summary>
    AbortsIfRefused = 64,

    /// <summary>A few arguments can ask for much work, such as a pattern or a count. So it runs on the thread pool.</summary>
    Slow = 128,

    /// <summary>It changes nothing, and still needs <see cref="Storage.Need.Conditions"/>.</summary>
    NeedsCondition = 256,

    /// <summary>It may change its keys one after the other, on a store that cannot commit them together.</summary>
    KeyByKey = 512,

    /// <summary>It is about all keys of the selected database.</summary>
    WholeDatabase = 1024,

    /// <summary>It runs a script that may write, and names its keys as EVAL does.</summary>
    RunsScript = 2048,

    /// <summary>A second run leaves the keys as the first one has. So a proxy may send it again after a lost reply.</summary>
    Idempotent = 4096,

    /// <summary>It needs <see cref="Storage.Need.Messages"/>.</summary>
    NeedsMessages = 8192,

    /// <summary>It subscribes or unsubscribes.</summary>
    Subscribes = 16384,

    /// <summary>A subscriber may send it in version 2 of the protocol, where a message looks like a reply.</summary>
    WhileSubscribed = 32768,

    /// <summary>It uses only the fields or members that it names, so it is quick even in a large hash or set.</summary>
    NamedItems = 65536,

    /// <summary>It writes or renews without a condition, and deletes nothing. So it may overlap with commands for other keys.</summary>
    Unconditional = 131072,

    /// <summary>A renewal of its key changes its reply.</summary>
    ShowsTtl = 262144,
}
