using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Holdfast.Aspire;

/// <summary>Adds Holdfast to an app host.</summary>
public static class HoldfastBuilderExtensions
{
    private const string FolderVariable = "HOLDFAST__STORAGE__EMBEDDED__PATH";

    /// <summary>Runs Holdfast on free ports. Its sessions stay between runs, in the user's folder for application data.</summary>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The name of the resource, and of its connection string.</param>
    /// <param name="program">
    /// The path of the program, from the folder of the app host. Without it, the installed .NET tool is used: first a local
    /// one, then <c>holdfast</c> on the PATH, then the global one.
    /// </param>
    /// <exception cref="DistributedApplicationException">The program was not found, or the app host is being published.</exception>
    public static IResourceBuilder<HoldfastResource> AddHoldfast(
        this IDistributedApplicationBuilder builder,
        [ResourceName] string name,
        string? program = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (builder.ExecutionContext.IsPublishMode)
        {
            throw new DistributedApplicationException(
                $"'{name}' is a Holdfast for development, which Aspire cannot deploy. Deploy Holdfast by itself, and call "
                    + $"AddConnectionString(\"{name}\") instead of AddHoldfast if builder.ExecutionContext.IsPublishMode is true."
            );
        }

        var search = ProgramSearch.ForThisUser(builder.AppHostDirectory);
        var command = program is null ? search.FindInstalled() : search.FindAt(program);
        var holdfast = builder.AddResource(new HoldfastResource(name, command.Program, builder.AppHostDirectory));
        return holdfast
            .WithArgs([.. command.Arguments, "serve"])
            .WithEndpoint(name: HoldfastResource.RedisName, scheme: "tcp", env: "HOLDFAST__REDIS__LISTEN_PORT")
            .WithHttpEndpoint(name: HoldfastResource.HttpName, env: "HOLDFAST__LISTEN_PORT")
            .WithHttpEndpoint(name: HoldfastResource.AdminName, env: "HOLDFAST__ADMIN__LISTEN_PORT")
            .WithEnvironment("HOLDFAST__HTTP__ENABLED", "true") // the resource offers both protocols
            .WithEnvironment("HOLDFAST__SHUTDOWN__DRAIN", "0s") // no load balancer has to notice the stop
            .WithEnvironment(context => SetStorage(holdfast, context.EnvironmentVariables))
            .WithHttpHealthCheck("/readyz", endpointName: HoldfastResource.AdminName);
    }

    /// <summary>Keeps the sessions in this folder. Only one Holdfast at a time can use a folder.</summary>
    /// <param name="holdfast">The resource.</param>
    /// <param name="folder">The path, from the folder of the app host.</param>
    public static IResourceBuilder<HoldfastResource> WithDataFolder(
        this IResourceBuilder<HoldfastResource> holdfast,
        string folder
    )
    {
        ArgumentNullException.ThrowIfNull(holdfast);
        ArgumentException.ThrowIfNullOrEmpty(folder);
        var path = Path.GetFullPath(folder, holdfast.ApplicationBuilder.AppHostDirectory);
        holdfast.Resource.ChooseStorage(new StorageSetting(FolderVariable, path));
        return holdfast;
    }

    /// <summary>Keeps the sessions in PostgreSQL instead of a folder. Holdfast waits for the database, and creates its tables.</summary>
    /// <param name="holdfast">The resource.</param>
    /// <param name="database">A database of <c>AddPostgres</c>, or a connection string of Npgsql.</param>
    public static IResourceBuilder<HoldfastResource> WithPostgres(
        this IResourceBuilder<HoldfastResource> holdfast,
        IResourceBuilder<IResourceWithConnectionString> database
    )
    {
        ArgumentNullException.ThrowIfNull(holdfast);
        ArgumentNullException.ThrowIfNull(database);
        var url = new ConnectionStringReference(database.Resource, optional: false);
        holdfast.Resource.ChooseStorage(new StorageSetting("HOLDFAST__POSTGRES__URL", url));
        return holdfast.WaitFor(database);
    }

    /// <summary>Outside the source tree, because sessions are credentials. Each app host has its own, as with Aspire's volumes.</summary>
    private static string DefaultDataFolder(IResourceBuilder<HoldfastResource> holdfast) =>
        Path.Combine(
            Environment.GetFolderPath(
                Environment.SpecialFolder.LocalApplicationData,
                Environment.SpecialFolderOption.DoNotVerify
            ),
            "holdfast",
            "aspire",
            VolumeNameGenerator.Generate(holdfast, "data")
        );

    private static void SetStorage(IResourceBuilder<HoldfastResource> holdfast, Dictionary<string, object> variables)
    {
        var storage = holdfast.Resource.Storage ?? new StorageSetting(FolderVariable, DefaultDataFolder(holdfast));
        variables[storage.Variable] = storage.Value;
    }
}
