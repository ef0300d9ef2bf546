namespace Holdfast.Engines.Features;

/// <summary>The engine's tables need work before version 0.3 can read them: <c>holdfast schema downgrade</c>.</summary>
internal interface IDowngrade
{
    /// <summary>Removes expired sorted sets. The answer is ready if no sorted set is left.</summary>
    /// <param name="deletesLive">True to delete the others too.</param>
    Task<SchemaAnswer> DowngradeAsync(bool deletesLive, CancellationToken cancellationToken);
}
