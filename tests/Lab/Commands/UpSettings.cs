using System.CommandLine;
using System.Globalization;
using Holdfast.Lab.Cluster;
using Holdfast.Lab.Cluster.Internode;

namespace Holdfast.Lab.Commands;

/// <summary>The options of `lab up`, read and understood in one place.</summary>
internal sealed class UpSettings
{
    private const int NodesMax = 200;

    private readonly Option<string[]> datacenters = new("--dc")
    {
        Description = "A data centre and its nodes, as eqiad=3; repeatable. (datacenter1=3)",
    };

    private readonly BaseOption firstAddress = BaseOption.Create();

    private readonly Option<int> port = new("--port") { Description = "Every node's port.", DefaultValueFactory = _ => 9042 };

    private readonly Option<string?> auth = new("--auth") { Description = "Demands this login, as user:password." };

    public Option<string?> TlsFolder { get; } = new("--tls") { Description = "Turns TLS on, and writes ca.pem into this folder." };

    public IEnumerable<Option> All => [datacenters, firstAddress, port, auth, TlsFolder];

    public ClusterOptions Read(ParseResult parsed)
    {
        var typed = parsed.GetValue(datacenters) ?? [];
        List<DatacenterOptions> chosen = [.. (typed.Length > 0 ? typed : ["datacenter1=3"]).Select(Datacenter)];
        if (chosen.Sum(d => d.Nodes) > NodesMax)
        {
            throw new CommandMistake($"--dc: more than {NodesMax} nodes in one process");
        }

        if (chosen.GroupBy(d => d.Name, StringComparer.Ordinal).FirstOrDefault(g => g.Count() > 1) is { } twice)
        {
            throw new CommandMistake($"--dc {twice.Key}: named twice");
        }

        var number = parsed.GetValue(port);
        if (number is < 1 or > 65_535)
        {
            throw new CommandMistake($"--port {number}: 1 to 65535");
        }

        return new ClusterOptions
        {
            Datacenters = chosen,
            BaseAddress = firstAddress.Of(parsed),
            Port = number,
            Credentials = parsed.GetValue(auth)?.Split(':', 2) switch
            {
                null => null,
                [var user, var password] => new(user, password),
                _ => throw new CommandMistake("--auth: a user and a password, as user:password"),
            },
            Latency = LatencyModel.NoLocal,
        };
    }

    private static DatacenterOptions Datacenter(string text)
    {
        var parts = text.Split('=');
        return parts.Length == 2 && parts[0].Length > 0
            && int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var nodes) && nodes is > 0 and <= 100
            ? new DatacenterOptions(parts[0], nodes)
            : throw new CommandMistake($"--dc {text}: a name and a number of nodes from 1 to 100, as eqiad=3");
    }
}
