using YamlDotNet.RepresentationModel;

namespace Holdfast.Acceptance.Containers;

/// <summary>Short ways into YAML documents.</summary>
internal static class Nodes
{
    public static List<YamlNode> Parse(string text)
    {
        YamlStream yaml = [];
        yaml.Load(new StringReader(text));
        return [.. yaml.Documents.Select(document => document.RootNode).OfType<YamlMappingNode>()];
    }

    /// <param name="path">Keys with dots between.</param>
    public static YamlNode? Find(this YamlNode node, string path) =>
        path.Split('.')
            .Aggregate<string, YamlNode?>(node, (at, key) =>
                at is YamlMappingNode map && map.Children.TryGetValue(key, out var inner) ? inner : null
            );

    public static string Text(this YamlNode node, string path) =>
        (node.Find(path) as YamlScalarNode)?.Value ?? throw new KeyNotFoundException(path);

    /// <summary>None if the list is missing.</summary>
    public static IEnumerable<YamlNode> Items(this YamlNode node, string path) => node.Find(path) as YamlSequenceNode ?? [];

    public static Dictionary<string, string> Map(this YamlNode node, string path) =>
        ((YamlMappingNode)node.Find(path)!).ToDictionary(pair => $"{pair.Key}", pair => $"{pair.Value}");
}
