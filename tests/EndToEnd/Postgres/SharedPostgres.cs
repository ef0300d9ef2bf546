using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>One server for the tests of a class. Each test gets a schema of its own.</summary>
public class SharedPostgres : IAsyncLifetime
{
    // A test that finds no PostgreSQL is skipped. A fixture that finds none would fail.
    private Task<RealPostgres>? _server;
    private int _schemas;

    internal Task<RealPostgres> ServerAsync() => _server ??= StartAsync();

    internal async Task<(string Url, string Schema)> NewSchemaAsync()
    {
        RealPostgres server = await ServerAsync();
        string schema = $"test{++_schemas}";
        await server.AskAsync($"CREATE SCHEMA {schema} AUTHORIZATION holdfast");
        return ($"{RealPostgres.UrlOf(server.Address)}?options=-c%20search_path%3D{schema}", schema);
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        if (_server is { IsCompletedSuccessfully: true })
        {
            await (await _server).DisposeAsync();
        }
    }

    private protected virtual Task<RealPostgres> StartAsync() => RealPostgres.StartPrimaryAsync();
}
