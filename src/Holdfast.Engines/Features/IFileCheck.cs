using Holdfast.Configuration;

namespace Holdfast.Engines.Features;

/// <summary>The settings of the engine name files or folders, which <c>holdfast config check</c> tries.</summary>
internal interface IFileCheck
{
    /// <summary>
    /// Returns each error as <c>FILE:LINE: message</c>. Does not open the store, which a running server may have locked.
    /// </summary>
    IEnumerable<string> CheckFiles(LoadedConfiguration configuration);
}
