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
    private readonly NameProblem?[] _problems = new NameProblem?[names.Count];

    /// <summary>The names whose last lookup has failed. Thread-safe.</summary>
    public IEnumerable<NameProblem> Problems => _problems.OfType<NameProblem>();

    /// <summary>Returns all addresses, in the order of their names.</summary>
    public async Task<List<InstanceAddress>> ResolveAsync(CancellationToken stopping)
    {
        await Task.WhenAll(Enumerable.Range(0, names.Count).Select(index => ResolveAsync(index, stopping)));
        var addresses = Enumerable.Range(0, names.Count).SelectMany(AddressesOf);
        return [.. addresses.DistinctBy(address => address.EndPoint)];
    }

    /// <summary>A name with both kinds stands for its IPv4 addresses, as <c>listen_address</c> does.</summary>
    private static IPAddress[] Choose(IPAddress[] found)
    {
        var preferred = Array.FindAll(found, address => address.AddressFamily == AddressFamily.InterNetwork);
        var ordered = (preferred.Length > 0 ? preferred : found).OrderBy(address => address.ToString(), StringComparer.Ordinal);
        return found.Length > 0 ? [.. ordered.Take(MaxAddresses)] : throw new IOException("it has no address");
    }

    private IEnumerable<InstanceAddress> AddressesOf(int index) =>
        _addresses[index].Select(address => new InstanceAddress(names[index].Host, new(address, names[index].Port)));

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

            var since = _problems[index]?.Since ?? time.GetUtcNow();
            _problems[index] = new(problem, since, [.. AddressesOf(index).Select(one => one.ToString())]);
        }
    }
}
