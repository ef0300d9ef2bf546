namespace Holdfast.Acceptance.Postgres;

/// <summary>The shared server, from the newest PostgreSQL of conda-forge.</summary>
public sealed class NewestPostgres : SharedPostgres
{
    private protected override Task<RealPostgres> StartAsync() => RealPostgres.StartNewestAsync();
}
