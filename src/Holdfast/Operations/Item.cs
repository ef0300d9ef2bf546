using Holdfast.Sessions;

namespace Holdfast.Operations;

/// <summary>An entry as a transaction sees it. The bytes are valid until the transaction is disposed.</summary>
/// <param name="EndsAtMs">0 for never.</param>
internal sealed record Item(EntryKind Kind, ReadOnlyMemory<byte> Bytes, long EndsAtMs);
