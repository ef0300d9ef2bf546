using Microsoft.Win32.SafeHandles;

namespace Holdfast.Storage.Systems;

/// <summary>An open folder.</summary>
public sealed class HeldFolder(SafeFileHandle handle, string path) : IDisposable
{
    /// <summary>Leads to the folder while it is open.</summary>
    public string Path => path;

    public void Dispose() => handle.Dispose();
}
