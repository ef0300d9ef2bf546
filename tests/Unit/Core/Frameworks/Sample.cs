using System.Text;
using Holdfast.Frameworks;
using Holdfast.Values;

namespace Holdfast.Tests.Frameworks;

/// <summary>A line of <c>samples.txt</c>: a key and a value that a real program stores.</summary>
internal sealed record Sample(int Line, string Program, string? Framework, string? User, string Key, string Encoded)
{
    public static List<Sample> All { get; } =
    [
        .. from line in File.ReadLines(RepositoryRoot.Combine("tests/Unit/Core/Frameworks/samples.txt")).Index()
        where line.Item is [not '#', ..]
        let words = line.Item.Split(' ').Select(word => word == "-" ? null : word).ToArray()
        select new Sample(line.Index + 1, words[0], words[1], words[2], words[3], words[4] ?? ""),
    ];

    public bool IsHash => Encoded.TrimEnd('=').Contains('=', StringComparison.Ordinal);

    /// <summary>The value of a string, or the fields and values of a hash in turn.</summary>
    public List<byte[]> Parts =>
        IsHash
            ?
            [
                .. Encoded
                    .Split(',')
                    .Select(pair => pair.Split('=', 2))
                    .SelectMany(pair => new[] { Encoding.UTF8.GetBytes(pair[0]), Convert.FromBase64String(pair[1]) }),
            ]
            : [Convert.FromBase64String(Encoded)];

    public ValueView View => ViewOf(Parts);

    public static Sample At(int line) => All.Single(sample => sample.Line == line);

    public ValueView ViewOf(List<byte[]> parts) =>
        IsHash
            ? ValueView.Of(HashValue.Of(parts.ConvertAll(part => new ReadOnlyMemory<byte>(part)), IMemoryMeter.None))
            : ValueView.Of(parts[0].AsMemory());
}
