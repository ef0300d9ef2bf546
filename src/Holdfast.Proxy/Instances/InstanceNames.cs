using System.Net;
using System.Net.Sockets;
using Holdfast.Proxy.Links;

namespace Holdfast.Proxy.Instances;

/// <summary>Turns the names of <c>proxy.to</c> into addresses, again and again. A name that cannot be resolved keeps its last ones.</summary>
internal sealed class InstanceNames(IReadOnlyList<DnsEndPoint> names, INetwork network, TimeProvider time, ILogger logger)
{
    private const int MaxAddresses = 64;
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);

    private readonly IPAddress[][] _addresses = [.. names.Select(_ => Array.Empty<IPAddress>())];
    private readonly string?[] _problems = new string?[names.Count];

    /// <summary>For each name whose last lookup has failed, a sentence. Thread-safe.</summary>
    public IEnumerable<string> Problems => _problems.OfType<string>();

    /// <summary>Returns all addresses, in the order of their names.</summary>
    public async Task<List<InstanceAddress>> ResolveAsync(CancellationToken stopping)
    {
        await Task.WhenAll(Enumerable.Range(0, names.Count).Select(index => ResolveAsync(index, stopping)));
        var addresses = names.SelectMany(
            (name, index) => _addresses[index].Select(address => new InstanceAddress(name.Host, new(address, name.Port)))
        );
        return [.. addresses.DistinctBy(address => address.EndPoint)];
    }

    /// <summary>A name with both kinds stands for its IPv4 addresses, as <c>listen_address</c> does.</summary>
    private static IPAddress[] Choose(IPAddress[] found)
    {
        var preferred = Array.FindAll(found, address => address.AddressFamily == AddressFamily.InterNetwork);
        var ordered = (preferred.Length > 0 ? preferred : found).OrderBy(address => address.ToString(), StringComparer.Ordinal);
        return found.Length > 0 ? [.. ordered.Take(MaxAddresses)] : throw new IOException("it has no address");
    }

    private async Task ResolveAsync(int index, CancellationToken stopping)
    {
        var host = names[index].Host;
        using CancellationTokenSource timeout = new(s_timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        try
        {
            _addresses[index] = IPAddress.TryParse(host, out var address)
                ? [address]
                : Choose(await network.ResolveAsync(host, either.Token).WaitAsync(either.Token));
            _problems[index] = null;
        }
        catch (Exception failure)
            when (failure is IOException || (failure is OperationCanceledException && !stopping.IsCancellationRequested))
        {
            var cause = failure is IOException ? failure.Message.TrimEnd('.') : "the name server does not answer";
            var problem =
                $"{host} cannot be resolved: {cause}. Check proxy.to and the name server. Until then, the name keeps its last addresses.";
            if (_problems[index] is null)
            {
                logger.ProxyWarning(problem);
            }

            _problems[index] = problem;
        }
    }
}
