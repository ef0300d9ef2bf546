using Holdfast.Configuration;

namespace Holdfast.Engines.Features;

/// <summary>The open store spreads requests over hosts that an operator can steer: <c>holdfast coordinators</c>.</summary>
internal interface ICoordinators
{
    ClusterView Read();

    /// <summary>Takes a coordinator out of service, if the answer is yes.</summary>
    Task<StopAnswer> DrainAsync(string address, CancellationToken cancellationToken);

    /// <summary>Returns false if no coordinator has this address.</summary>
    bool Undrain(string address);

    void SetMode(HealthMode mode);
}
