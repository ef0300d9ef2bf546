namespace Holdfast.Engines.Features;

/// <summary>The engine decides whether a host of its open store may stop: <c>holdfast ok-to-stop</c>.</summary>
public interface IHostStops
{
    /// <summary>After a yes, no other host gets one until this host is back.</summary>
    Task<StopAnswer> ClearAsync(string host, CancellationToken cancellationToken);

    /// <summary>Ends the clearance of a host that will not restart after all.</summary>
    Task<StopAnswer> WithdrawAsync(string host, CancellationToken cancellationToken);
}
