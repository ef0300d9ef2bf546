using Holdfast.Limiting;

namespace Holdfast.Operations;

/// <summary>How a request ended. Each door says it in its own protocol.</summary>
public enum Outcome
{
    Done,

    /// <summary>The key has no live entry. A failure of the storage is never this.</summary>
    Missing,

    /// <summary>The key has a live entry, and the request needed none.</summary>
    Exists,

    /// <summary>The request is malformed, or its key or life is beyond a limit.</summary>
    Invalid,
    NotLoggedIn,
    Forbidden,
    ValueTooLarge,

    /// <summary>The write was held up, and would undo a later logout. A repeat would undo it too.</summary>
    Overtaken,

    /// <summary>The <see cref="BufferBudget"/> is used up. The same request may succeed later.</summary>
    Busy,

    /// <summary>The storage cannot serve. A write may still take effect.</summary>
    Unavailable,
    OutOfSpace,

    /// <summary>The storage answers, but what it has stored cannot be read. Trying again would not help.</summary>
    Damaged,

    /// <summary>A bug of this program.</summary>
    Fault,
}
