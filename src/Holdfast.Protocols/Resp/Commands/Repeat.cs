namespace Holdfast.Protocols.Resp.Commands;

/// <summary>Whether a proxy may send a command again that may have run already. Each value is stricter than the one before.</summary>
public enum Repeat
{
    /// <summary>It changes no key.</summary>
    Freely,

    /// <summary>Once the first attempt can no longer take effect.</summary>
    BehindFence,
    Never,
}
