namespace Holdfast.Proxy.Instances;

/// <summary>A name in <c>proxy.to</c> whose last lookup has failed.</summary>
/// <param name="Since">When its lookups began to fail.</param>
/// <param name="Addresses">Its last addresses, as in <see cref="InstanceStatus.Address"/>.</param>
public sealed record NameProblem(string Text, DateTimeOffset Since, IReadOnlyList<string> Addresses);
