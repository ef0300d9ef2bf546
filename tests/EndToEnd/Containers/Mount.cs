namespace Holdfast.Acceptance.Containers;

/// <summary>A file or folder of this machine, and its path in a container.</summary>
internal sealed record Mount(string Source, string Target, bool IsWritable = false);
