namespace Holdfast.Storage;

/// <summary>Whether the expiry of a key may include slack. A key passes through these states in their order, until it is deleted or expires.</summary>
/// <remarks><see cref="SlackRule"/> explains why a key must remember this.</remarks>
public enum SlackState : byte
{
    /// <summary>The expiry is exact.</summary>
    None,

    /// <summary>A renewal with the TTL in <see cref="Entry.TtlSeconds"/> has got slack. Only that TTL can get slack again.</summary>
    Granted,

    /// <summary>The key had slack, and then got another expiry, which may include that slack. It gets no more.</summary>
    Barred,
}
