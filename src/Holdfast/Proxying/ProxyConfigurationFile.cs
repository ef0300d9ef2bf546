using Holdfast.Configuration;
using Holdfast.Proxy;
using Holdfast.Proxy.Instances;

namespace Holdfast.Proxying;

/// <summary>Applies a change of <c>proxy.to</c> to the running proxy, because a restart closes the connections of its clients.</summary>
/// <param name="path">Null for a proxy without a file.</param>
/// <param name="started">The configuration of the start, as it was loaded.</param>
internal sealed class ProxyConfigurationFile(string? path, HoldfastOptions started, Func<LoadedConfiguration> load)
{
    private readonly (string Path, string? Value)[] _fixed = ShowFixed(started);

    private IReadOnlyList<string> _to = started.Proxy.To;

    public string? Path => path;

    /// <summary>Returns null, or why a change is not in use.</summary>
    public string? Reload(InstanceNames names, ILogger logger)
    {
        var problem = TryApply(load(), names, logger);
        if (problem is not null)
        {
            logger.ProxyWarning($"A change of {path} is not in use: {problem}");
        }

        return problem;
    }

    private static (string Path, string? Value)[] ShowFixed(HoldfastOptions options) =>
        [.. Settings.All.Where(setting => setting.Path != "proxy.to").Select(setting => (setting.Path, setting.Show(options)))];

    private string? TryApply(LoadedConfiguration loaded, InstanceNames names, ILogger logger)
    {
        var options = loaded.Options;
        if (loaded.Errors.Count > 0 || !options.Proxy.IsSet)
        {
            return loaded.Errors is [var first, ..] ? first : "proxy.to is missing";
        }

        if (!options.Proxy.To.SequenceEqual(_to))
        {
            names.Replace(options.Proxy.Instances);
            var listed = string.Join(", ", _to = options.Proxy.To);
            logger.InstancesReplaced(listed);
        }

        var changed = string.Join(", ", ShowFixed(options).Except(_fixed).Select(setting => setting.Path));
        return changed.Length == 0 ? null : $"{changed} can change only with a restart";
    }
}
