using System.Runtime.CompilerServices;
using Holdfast.Protocols.Redis.Commands;
using OpenTelemetry.Metrics;

namespace Holdfast.Hosting;

/// <summary>Loads the code of the later steps of a start on a second processor. Most of a start goes to loading types, on one thread.</summary>
/// <remarks>This takes about 15 % off the start.</remarks>
internal static class Preloading
{
    public static void Begin()
    {
        if (RuntimeFeature.IsDynamicCodeSupported && Environment.ProcessorCount > 1)
        {
            _ = Task.Run(Load); // if it fails, so does the real step, which reports it
        }
    }

    /// <summary>It must create no socket, because <see cref="SocketThreading"/> has not chosen the threads yet.</summary>
    private static void Load()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore();
        builder.Services.AddMetricsExport();
        using (var unused = builder.Build())
        {
            unused.Services.GetRequiredService<MeterProvider>();
        }

        OpenFileLimit.LoadAssemblies();
        RuntimeHelpers.RunClassConstructor(typeof(CommandTable).TypeHandle);
    }
}
