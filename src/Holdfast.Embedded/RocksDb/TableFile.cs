namespace Holdfast.Embedded.RocksDb;

/// <summary>A file of sorted entries. Level 0 has the newest entries.</summary>
internal sealed record TableFile(string Name, int Level, long Bytes, long Entries);
