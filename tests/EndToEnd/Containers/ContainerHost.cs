using System.Runtime.InteropServices;
using Xunit;

namespace Holdfast.Acceptance.Containers;

/// <summary>
/// Stands in for a node of Kubernetes. Its root folder has the libraries of this machine in place of the base image, and the ordinary
/// build in place of the native program. Its network reaches nothing else.
/// </summary>
internal sealed class ContainerHost : IDisposable
{
    /// <summary>Addresses of containers. They exist only in this network.</summary>
    public static readonly string[] Addresses = ["192.0.2.11", "192.0.2.12"];

    /// <summary>The address of a third container.</summary>
    public const string ProxyAddress = "192.0.2.13";

    private const string SearchPath = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    private const string Runtime = "/opt/dotnet";

    private static readonly string[] s_system = ["/bin", "/lib", "/lib64", "/usr/bin", "/usr/lib64", "/usr/lib/ssl", "/etc/ssl"];
    private static readonly string[] s_devices = ["/dev/null", "/dev/urandom"];

    private readonly TemporaryFolder _folder = new();
    private readonly List<ForeignProgram> _programs = [];
    private ForeignProgram? _network;
    private int _folders;

    private ContainerHost() { }

    private string Root => _folder.Combine("root");

    public static async Task<ContainerHost> StartAsync()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "namespaces and other users need root");
        ForeignProgram.SkipUnlessInstalled("/usr/bin/curl", "/usr/bin/redis-cli");
        await ForeignProgram.RequireAsync("ip", "-V");
        var probe = await ForeignProgram.RunAsync(".", "unshare", "--net", "--uts", "--pid", "--fork", "--mount-proc", "true");
        Assert.SkipUnless(probe.Succeeded, $"this machine allows no namespaces: {probe.Printed}");

        ContainerHost host = new();
        try
        {
            await host.CreateNetworkAsync();
            await host.BuildImageAsync();
            return host;
        }
        catch
        {
            host.Dispose();
            throw;
        }
    }

    /// <summary>Starts the image with a read-only root. Each of its volumes is a new one, unless the spec mounts something there.</summary>
    /// <param name="address">Where clients reach it.</param>
    public async Task<Container> RunAsync(ContainerSpec spec, string address)
    {
        List<Mount> mounts = [.. spec.Mounts, new(await CreateFolderAsync("0:0", "1777"), "/dev/shm", IsWritable: true)];
        foreach (string path in ContainerImage.Volumes.Except(spec.Mounts.Select(mount => mount.Target)))
        {
            mounts.Add(new(await CreateFolderAsync(ContainerImage.User, "1777"), path, IsWritable: true));
        }

        return new Container(this, spec with { Mounts = mounts }, address);
    }

    /// <summary>Lets the containers resolve a name to all of <see cref="Addresses"/>.</summary>
    public async Task AddNameAsync(string name)
    {
        await File.WriteAllTextAsync(Path.Combine(Root, "etc", "host.conf"), "multi on\n");
        await File.AppendAllLinesAsync(Path.Combine(Root, "etc", "hosts"), Addresses.Select(address => $"{address} {name}"));
    }

    public async Task<string> CreateFolderAsync(string owner, string mode)
    {
        string folder = _folder.Combine($"{++_folders}");
        await SucceedAsync("install", "-d", "-o", owner.Split(':')[0], "-g", owner.Split(':')[1], "-m", mode, folder);
        return folder;
    }

    /// <summary>Starts a command as process 1, with the user, the variables and the mounts of a container.</summary>
    public ForeignProgram StartInside(ContainerSpec spec, IEnumerable<string> command)
    {
        string[] user = (spec.User ?? ContainerImage.User).Split(':');
        string groups = spec.Group is null ? "--clear-groups" : $"--groups={spec.Group}";
        string[] variables =
        [
            SearchPath,
            $"DOTNET_ROOT={Runtime}",
            .. ContainerImage.Variables,
            .. spec.Environment.Select(variable => $"{variable.Key}={variable.Value}"),
        ];
        string[] named = ["sh", "-c", "hostname \"$0\" && exec \"$@\"", spec.HostName];
        string[] unprivileged =
        [
            "setpriv",
            $"--reuid={user[0]}",
            $"--regid={user[1]}",
            groups,
            "--no-new-privs",
            "--bounding-set=-all",
        ];
        return Enter(spec.Mounts, [.. named, .. unprivileged, "env", "-i", .. variables, .. command]);
    }

    /// <summary>Starts a program of this machine in the network of the containers. It ends with the host at the latest.</summary>
    public ForeignProgram Start(params string[] command)
    {
        var program = ForeignProgram.Start("/", "nsenter", [$"--net=/proc/{_network!.Id}/ns/net", .. command]);
        _programs.Add(program);
        return program;
    }

    /// <summary>Runs a program of this machine in the network of the containers, and returns what it printed.</summary>
    public async Task<string> SucceedAsync(params string[] command) => (await Ended.OfAsync(Start(command))).Success();

    public void Dispose()
    {
        _programs.ForEach(program => program.Dispose());
        _network?.Dispose();
        _folder.Dispose();
    }

    private static IEnumerable<Mount> ImageMounts()
    {
        string dotnet = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));
        var system = s_system.Where(Directory.Exists).Concat(Directory.GetDirectories("/usr/lib", "*-linux-gnu"));
        return
        [
            .. system.Select(path => new Mount(path, path)),
            .. s_devices.Select(path => new Mount(path, path, IsWritable: true)),
            new(dotnet, Runtime),
            new(AppContext.BaseDirectory, ContainerImage.ProgramFolder),
        ];
    }

    private ForeignProgram Enter(IEnumerable<Mount> mounts, string[] command)
    {
        string script = RepositoryRoot.Combine("tests", "EndToEnd", "Containers", "enter");
        var arguments = ImageMounts()
            .Concat(mounts)
            .SelectMany(one => new[] { one.Source, one.Target, one.IsWritable ? "rw" : "ro" });
        return Start(["unshare", "--mount", "--uts", "--pid", "--fork", script, Root, .. arguments, "--", .. command]);
    }

    private async Task CreateNetworkAsync()
    {
        // 'cat' keeps the network until the test closes its input.
        _network = ForeignProgram.Start("/", "unshare", ["--net", "sh", "-c", "ip link set lo up && echo up && exec cat"]);
        using CancellationTokenSource patience = Eventually.CancelAtLimit();
        await _network.WaitForAsync("up", patience.Token);
        foreach (string address in Addresses.Append(ProxyAddress))
        {
            await SucceedAsync("ip", "address", "add", $"{address}/32", "dev", "lo");
        }
    }

    private async Task BuildImageAsync()
    {
        foreach (string folder in (string[])["dev", "etc", "proc", "run", "tmp", "usr/local/bin"])
        {
            Directory.CreateDirectory(Path.Combine(Root, folder));
        }

        // There is no /etc/passwd, so no user has a name or a home.
        await File.WriteAllTextAsync(Path.Combine(Root, "etc", "hosts"), "127.0.0.1 localhost postgres\n");
        File.CreateSymbolicLink(Path.Combine(Root, "usr/local/bin/holdfast"), $"{ContainerImage.ProgramFolder}/holdfast");
    }
}
