namespace Holdfast.Sessions;

/// <summary>A feature of an <see cref="IEntryStore"/> that several instances share, and that meets <see cref="Need.Messages"/>.</summary>
/// <remarks>The instances pass their messages in entries. The key of an entry encrypts its value, so these keys contain the secret.</remarks>
internal interface IMessageSecret
{
    /// <summary>Hexadecimal digits that all instances know, and that the storage does not.</summary>
    string MessageSecret { get; }
}
