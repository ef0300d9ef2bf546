using System.CommandLine;
using Holdfast.Configuration;
using Holdfast.Options;

namespace Holdfast.Cli;

/// <summary><c>holdfast --config FILE</c>, without a command: serves in a pod that was made for Kask.</summary>
/// <remarks>It is <c>serve</c> with <see cref="ServiceOptions.ReplacesKask"/>, and with nothing but JSON in its output.</remarks>
internal static class KaskCommandLine
{
    /// <summary>Returns the configuration file if the arguments are Kask's, and null otherwise.</summary>
    /// <remarks>Go's flags take one dash or two, and their value after a space or after an equals sign.</remarks>
    public static string? FindFile(string[] arguments) =>
        (arguments is [var joined] ? joined.Split('=', 2) : arguments) is ["--config" or "-config", [_, ..] file] ? file : null;

    public static ParseResult Parse(Terminal terminal, string file) =>
        ServeCommand.Row(replacesKask: true).ToCommand(terminal).Parse([$"--config={file}"]);

    /// <summary>Sets what differs from <c>serve</c>.</summary>
    public static void Apply(LoadedConfiguration configuration)
    {
        var service = configuration.Options.Service;
        service.ReplacesKask = true;
        service.ServiceName = configuration.SourceOf("service_name").IsExplicit ? service.ServiceName : ServiceOptions.NameOfKask;
    }

    /// <summary>
    /// Kask reads a file without the section <c>cassandra</c> as a cluster on localhost. Holdfast would give each pod a store of
    /// its own, and users would be logged out whenever they reach another pod.
    /// </summary>
    public static string? FindObstacle(LoadedConfiguration configuration) =>
        configuration.Options.Service.ReplacesKask && configuration.SourceOf("storage.engine") == SettingSource.Default
            ? "without a command, Holdfast takes Kask's place, but the file has no section 'cassandra': add that, "
                + "or run 'holdfast serve --config FILE' for the embedded store."
            : null;
}
