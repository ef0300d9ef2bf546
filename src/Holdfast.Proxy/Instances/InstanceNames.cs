using System.Net;
using System.Net.Sockets;
using Holdfast.Proxy.Links;

namespace Holdfast.Proxy.Instances;

/// <summary>Turns the names of <c>proxy.to</c> into addresses, again and again. A name that cannot be resolved keeps its last ones.</summary>
public sealed class InstanceNames(IReadOnlyList<DnsEndPoint> names, INetwork network, TimeProvider time, ILogger logger)
{
    private const int MaxAddresses = 64;
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);

    private volatile Name[] _names = [.. names.Select(name => new Name(name))];

    /// <summary>The names whose last lookup has failed. Thread-safe.</summary>
    public IEnumerable<NameProblem> Problems => _names.Select(name => name.Problem).OfType<NameProblem>();

    /// <summary>Takes effect with the next lookup. A name that stays keeps its last addresses.</summary>
    public void Replace(IEnumerable<DnsEndPoint> wanted) =>
        _names = [.. wanted.Select(next => Array.Find(_names, name => name.EndPoint.Equals(next)) ?? new(next))];

    /// <summary>Returns all addresses, in the order of their names.</summary>
    public async Task<List<InstanceAddress>> ResolveAsync(CancellationToken stopping)
    {
        var current = _names;
        await Task.WhenAll(current.Select(name => ResolveAsync(name, stopping)));
        return [.. current.SelectMany(name => name.Instances).DistinctBy(address => address.EndPoint)];
    }

    /// <summary>A name with both kinds stands for its IPv4 addresses, as <c>listen_address</c> does.</summary>
    private static IPAddress[] Choose(IPAddress[] found)
    {
        var preferred = Array.FindAll(found, address => address.AddressFamily == AddressFamily.InterNetwork);
        var ordered = (preferred.Length > 0 ? preferred : found).OrderBy(address => address.ToString(), StringComparer.Ordinal);
        return found.Length > 0 ? [.. ordered.Take(MaxAddresses)] : throw new IOException("it has no address");
    }

    private async Task ResolveAsync(Name name, CancellationToken stopping)
    {
        var host = name.EndPoint.Host;
        using CancellationTokenSource timeout = new(s_timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        try
        {
            name.Addresses = IPAddress.TryParse(host, out var address)
                ? [address]
                : Choose(await network.ResolveAsync(host, either.Token).WaitAsync(either.Token));
            name.Problem = null;
        }
        catch (Exception failure)
            when (failure is IOException || (failure is OperationCanceledException && !stopping.IsCancellationRequested))
        {
            var cause = failure is IOException ? failure.Message.TrimEnd('.') : "the name server does not answer";
            var problem =
                $"{host} cannot be resolved: {cause}. Check proxy.to and the name server. Until then, the name keeps its last addresses.";
            if (name.Problem is null)
            {
                logger.ProxyWarning(problem);
            }

            var since = name.Problem?.Since ?? time.GetUtcNow();
            name.Problem = new(problem, since, [.. name.Instances.Select(one => one.ToString())]);
        }
    }

    private sealed class Name(DnsEndPoint endPoint)
    {
        public DnsEndPoint EndPoint => endPoint;

        public IPAddress[] Addresses { get; set; } = [];

        public NameProblem? Problem { get; set; }

        public IEnumerable<InstanceAddress> Instances =>
            Addresses.Select(address => new InstanceAddress(endPoint.Host, new(address, endPoint.Port)));
    }
}
