namespace Holdfast.Engines.Embedded.RocksDb;

/// <summary>A file of sorted entries. Level 0 has the newest entries.</summary>
/// <param name="Entries">With the tombstones.</param>
internal sealed record TableFile(string Name, int Level, long Bytes, long Entries, long Tombstones);
