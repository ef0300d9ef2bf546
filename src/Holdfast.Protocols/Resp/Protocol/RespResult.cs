namespace Holdfast.Protocols.Resp.Protocol;

public enum RespResult
{
    /// <summary>The rest of the command has not arrived.</summary>
    Incomplete,

    /// <summary>A command was read.</summary>
    Command,

    /// <summary>An empty line or array was read. It gets no reply.</summary>
    Empty,

    /// <summary>A command was skipped, because one of its arguments is too long. The next command can be read.</summary>
    TooLarge,

    /// <summary>A command was skipped, because the connection had no memory for it. The next command can be read.</summary>
    Dropped,

    /// <summary>As <see cref="Dropped"/>, for a command that would find no room on an idle server either.</summary>
    NeverFits,

    /// <summary>The rest of the connection cannot be understood.</summary>
    Malformed,
}
