namespace Holdfast.Engines.Features;

/// <summary>The open store spreads requests over hosts that an operator can steer: <c>holdfast coordinators</c>.</summary>
public interface ICoordinators
{
    ClusterView Read();

    /// <summary>Takes a coordinator out of service for all instances of the data centre, if the answer is yes.</summary>
    Task<StopAnswer> DrainAsync(string address, CancellationToken cancellationToken);

    /// <summary>Uses a coordinator again, or notes that a data centre is repaired. The answer is no if neither has this name.</summary>
    Task<StopAnswer> UndrainAsync(string address, CancellationToken cancellationToken);

    void SetMode(HealthMode mode);
}
