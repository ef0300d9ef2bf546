using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Xunit;

namespace Holdfast.Aspire.Tests;

/// <summary>Nothing is started here. <c>AspireExampleTests</c> in EndToEnd runs an app host.</summary>
public sealed class ApplicationModelTests : IDisposable
{
    private const string DataVariable = "HOLDFAST__STORAGE__EMBEDDED__PATH";

    private readonly TemporaryFolder _folder = new();

    public ApplicationModelTests() => _folder.Write("holdfast", "");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Aspire_chooses_the_three_ports()
    {
        HoldfastResource holdfast = AddHoldfast(NewBuilder()).Resource;
        Dictionary<string, object> variables = await VariablesAsync(holdfast);

        Assert.All(holdfast.Annotations.OfType<EndpointAnnotation>(), endpoint =>
            Assert.Null(endpoint.Port ?? endpoint.TargetPort)
        );
        Assert.Equal("{sessions.bindings.redis.targetPort}", Expression(variables["HOLDFAST__REDIS__LISTEN_PORT"]));
        Assert.Equal("{sessions.bindings.http.targetPort}", Expression(variables["HOLDFAST__LISTEN_PORT"]));
        Assert.Equal("{sessions.bindings.admin.targetPort}", Expression(variables["HOLDFAST__ADMIN__LISTEN_PORT"]));
    }

    [Fact]
    public async Task A_reference_gives_the_address_for_Redis_clients()
    {
        IDistributedApplicationBuilder builder = NewBuilder();
        var holdfast = AddHoldfast(builder);
        EndpointAnnotation redis = holdfast.Resource.RedisEndpoint.EndpointAnnotation;
        redis.AllocatedEndpoint = new AllocatedEndpoint(redis, "localhost", 4711);

        var web = builder.AddExecutable("web", "web", ".").WithReference(holdfast);

        var reference = (IValueProvider)(await VariablesAsync(web.Resource))["ConnectionStrings__sessions"];
        Assert.Equal("localhost:4711", await reference.GetValueAsync());
    }

    [Fact]
    public void Its_health_is_its_readiness()
    {
        var check = Assert.Single(AddHoldfast(NewBuilder()).Resource.Annotations.OfType<HealthCheckAnnotation>());

        Assert.Contains("admin_/readyz", check.Key, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_resource_of_each_app_host_has_its_own_folder_in_every_run()
    {
        string folder = await FolderAsync(AddHoldfast(NewBuilder()));

        Assert.Equal(folder, await FolderAsync(AddHoldfast(NewBuilder())));
        Assert.NotEqual(folder, await FolderAsync(AddHoldfast(NewBuilder(), "carts")));
        Assert.NotEqual(folder, await FolderAsync(AddHoldfast(NewBuilder("other"))));
        Assert.True(Path.IsPathRooted(folder));
        Assert.DoesNotContain(_folder.Path, folder, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_given_folder_starts_at_the_app_host()
    {
        var holdfast = AddHoldfast(NewBuilder()).WithDataFolder("../data");

        Assert.Equal(_folder.Combine("data"), await FolderAsync(holdfast));
    }

    [Fact]
    public async Task PostgreSQL_replaces_the_folder_and_is_waited_for()
    {
        IDistributedApplicationBuilder builder = NewBuilder();
        var database = builder.AddConnectionString("db", ReferenceExpression.Create($"Host=db;Database=sessions"));

        var holdfast = AddHoldfast(builder).WithPostgres(database);

        Dictionary<string, object> variables = await VariablesAsync(holdfast.Resource);
        Assert.Equal("Host=db;Database=sessions", await ((IValueProvider)variables["HOLDFAST__POSTGRES__URL"]).GetValueAsync());
        Assert.DoesNotContain(DataVariable, variables);
        Assert.Contains(holdfast.Resource.Annotations.OfType<WaitAnnotation>(), wait => wait.Resource == database.Resource);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_folder_and_PostgreSQL_together_are_refused(bool isFolderFirst)
    {
        IDistributedApplicationBuilder builder = NewBuilder();
        var database = builder.AddConnectionString("db");
        var holdfast = AddHoldfast(builder);

        var error = Assert.Throws<DistributedApplicationException>(() =>
            isFolderFirst
                ? holdfast.WithDataFolder("data").WithPostgres(database)
                : holdfast.WithPostgres(database).WithDataFolder("data")
        );

        Assert.Contains("Remove either", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Publishing_is_refused_with_the_remedy()
    {
        IDistributedApplicationBuilder builder = NewBuilder("host", "--operation", "publish");

        var error = Assert.Throws<DistributedApplicationException>(() => AddHoldfast(builder));

        Assert.Contains("AddConnectionString(\"sessions\")", error.Message, StringComparison.Ordinal);
    }

    private static string Expression(object value) => ((IManifestExpressionProvider)value).ValueExpression;

    private static async Task<string> FolderAsync(IResourceBuilder<HoldfastResource> holdfast) =>
        (string)(await VariablesAsync(holdfast.Resource))[DataVariable];

    private static async Task<Dictionary<string, object>> VariablesAsync(IResource resource)
    {
        EnvironmentCallbackContext context = new(
            new DistributedApplicationExecutionContext(DistributedApplicationOperation.Run),
            resource
        );
        foreach (var annotation in resource.Annotations.OfType<EnvironmentCallbackAnnotation>())
        {
            await annotation.Callback(context);
        }

        return context.EnvironmentVariables;
    }

    private IResourceBuilder<HoldfastResource> AddHoldfast(IDistributedApplicationBuilder builder, string name = "sessions") =>
        builder.AddHoldfast(name, _folder.Combine("holdfast"));

    private IDistributedApplicationBuilder NewBuilder(string folder = "host", params string[] arguments) =>
        DistributedApplication.CreateBuilder(
            new DistributedApplicationOptions
            {
                Args = arguments,
                DisableDashboard = true,
                ProjectDirectory = Directory.CreateDirectory(_folder.Combine(folder)).FullName,
            }
        );
}
