using Xunit;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Acceptance.Containers;

/// <summary>What <c>helm template</c> makes of the chart.</summary>
internal sealed class Chart(List<YamlNode> documents)
{
    public static string Folder => RepositoryRoot.Combine("ops", "helm", "holdfast");

    public IEnumerable<string> Kinds => documents.Select(document => document.Text("kind")).Order(StringComparer.Ordinal);

    public YamlNode Pod => this["Deployment"].Find("spec.template.spec")!;

    public YamlNode Container => Pod.Items("containers").Single();

    /// <summary>As the container gets them.</summary>
    public Dictionary<string, string> Variables =>
        Container
            .Items("env")
            .ToDictionary(one => one.Text("name"), one => one.Text("value").Replace("$$", "$", StringComparison.Ordinal));

    /// <summary>The Service for proxies.</summary>
    public YamlNode Headless => documents.Single(IsHeadless);

    public YamlNode this[string kind] => documents.Single(document => document.Text("kind") == kind && !IsHeadless(document));

    /// <summary>Lints and renders the chart with these values and an image.</summary>
    public static async Task<Chart> RenderAsync(string values, string release = "sessions")
    {
        using TemporaryFolder folder = new();
        string[] options = ["--values", folder.Write("values.yaml", values), "--set", "image=holdfast:test"];
        (await HelmAsync(["lint", "--strict", Folder, .. options])).Success();
        (await HelmAsync(["template", release, Folder, "--output-dir", folder.Combine("out"), .. options])).Success();
        var files = Directory.GetFiles(folder.Combine("out"), "*.yaml", SearchOption.AllDirectories);
        return new([.. files.SelectMany(file => Nodes.Parse(File.ReadAllText(file)))]);
    }

    public static async Task<Ended> HelmAsync(params string[] arguments)
    {
        await ForeignProgram.RequireAsync("helm", "version");
        using var helm = ForeignProgram.Start(".", "helm", arguments, ("KUBECONFIG", "/dev/null"));
        return await Ended.OfAsync(helm);
    }

    /// <summary>The number of a named port of the container.</summary>
    public string Port(string name) => Container.Items("ports").Single(port => port.Text("name") == name).Text("containerPort");

    /// <summary>The port of the container to which a port of the Service leads.</summary>
    public string PortBehind(string servicePort) =>
        Port(this["Service"].Items("spec.ports").Single(port => port.Text("port") == servicePort).Text("targetPort"));

    /// <summary>The status of the answer to a probe.</summary>
    public async Task<string> ProbeAsync(Container pod, string probe)
    {
        var request = Container.Find($"{probe}.httpGet")!;
        return (await pod.RequestAsync($"http://pod:{Port(request.Text("port"))}{request.Text("path")}"))[..3];
    }

    /// <summary>Makes the volumes of the pod, with the owners and modes that the kubelet gives them.</summary>
    /// <param name="secrets">The content of each SECRET/KEY.</param>
    public async Task<ContainerSpec> PrepareAsync(ContainerHost host, Dictionary<string, string> secrets)
    {
        Assert.Equal("true", Container.Text("securityContext.readOnlyRootFilesystem"));
        Assert.All(["command", "args", "envFrom", "workingDir"], key => Assert.Null(Container.Find(key)));
        string group = Pod.Text("securityContext.fsGroup");
        List<Mount> mounts = [];
        foreach (var mount in Container.Items("volumeMounts"))
        {
            var volume = Pod.Items("volumes").Single(one => one.Text("name") == mount.Text("name"));
            string folder = await host.CreateFolderAsync($"0:{group}", "2775");
            if (volume.Find("projected") is { } projected)
            {
                Project(projected, secrets, folder);
                mounts.Add(new(folder, mount.Text("mountPath")));
            }
            else
            {
                Assert.Equal(this["PersistentVolumeClaim"].Text("metadata.name"), volume.Text("persistentVolumeClaim.claimName"));
                mounts.Add(new(folder, mount.Text("mountPath"), IsWritable: true));
            }
        }

        return new()
        {
            Environment = Variables,
            User = $"{Pod.Text("securityContext.runAsUser")}:{Pod.Text("securityContext.runAsGroup")}",
            Group = group,
            Mounts = mounts,
        };
    }

    private static bool IsHeadless(YamlNode document) => document.Find("spec.clusterIP") is YamlScalarNode { Value: "None" };

    /// <summary>Each file is a link into the folder '..data', which the kubelet replaces when a Secret changes.</summary>
    private static void Project(YamlNode projected, Dictionary<string, string> secrets, string folder)
    {
        var mode = (UnixFileMode)int.Parse(projected.Text("defaultMode"), System.Globalization.CultureInfo.InvariantCulture);
        Directory.CreateDirectory(Path.Combine(folder, "..data"));
        foreach (var source in projected.Items("sources"))
        {
            var item = source.Items("secret.items").Single();
            string target = Path.Combine("..data", item.Text("path"));
            File.WriteAllText(Path.Combine(folder, target), secrets[$"{source.Text("secret.name")}/{item.Text("key")}"]);
            File.SetUnixFileMode(Path.Combine(folder, target), mode);
            File.CreateSymbolicLink(Path.Combine(folder, item.Text("path")), target);
        }
    }
}
