using System.Net;

namespace Holdfast.Proxy.Links;

/// <summary>One address of an instance.</summary>
/// <param name="Host">As <c>proxy.to</c> has it.</param>
public sealed record InstanceAddress(string Host, IPEndPoint EndPoint)
{
    public override string ToString() => IPAddress.TryParse(Host, out _) ? $"{EndPoint}" : $"{EndPoint} ({Host})";
}

/// <summary>An open connection. To dispose of its stream ends all waits on it.</summary>
/// <param name="HasInput">Whether a receive would return at once.</param>
/// <param name="Name">Hexadecimal. No other connection of any proxy has it.</param>
public sealed record Wire(Stream Stream, Func<bool> HasInput, string Name);

/// <summary>All that the proxy needs from the network towards its instances. Each failure is an <see cref="IOException"/>.</summary>
public interface INetwork
{
    Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken);

    Task<Wire> ConnectAsync(InstanceAddress address, CancellationToken cancellationToken);

    /// <summary>As <see cref="ConnectAsync"/>, for an instance that takes trunks. The wire may then share its connection with others.</summary>
    Task<Wire> ShareAsync(InstanceAddress address, CancellationToken cancellationToken) =>
        ConnectAsync(address, cancellationToken);
}
