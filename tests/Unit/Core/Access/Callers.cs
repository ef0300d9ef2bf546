using System.Text;
using Holdfast.Access;
using Holdfast.Configuration;

namespace Holdfast.Tests.Access;

/// <summary>An access file. Each caller's token is its name with <c>-token</c>.</summary>
internal sealed class Callers : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public Callers(params (string Name, string Rights, string[] Prefixes)[] callers) => Write(callers);

    public string Path => _folder.Combine("access");

    public void Write(params (string Name, string Rights, string[] Prefixes)[] callers) => File.WriteAllLines(
        Path, callers.Select(one => AccessList.Format(one.Name, Encoding.ASCII.GetBytes($"{one.Name}-token"), one.Rights, one.Prefixes)));

    public HoldfastOptions ApplyTo(HoldfastOptions options)
    {
        options.AccessFile = Path;
        return options;
    }

    public void Dispose() => _folder.Dispose();
}
