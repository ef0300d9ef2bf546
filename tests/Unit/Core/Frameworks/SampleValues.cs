using System.Text;
using Holdfast.Frameworks;
using Holdfast.Values;

namespace Holdfast.Tests.Frameworks;

/// <summary>One value of a session for each framework whose commands the tests simulate.</summary>
internal static class SampleValues
{
    private static readonly Dictionary<string, ValueView> s_values = new(
        Sample
            .All.Where(one => one is { Framework: not null, Encoded: not "" })
            .DistinctBy(one => one.Framework)
            .Select(one => KeyValuePair.Create(one.Framework!, one.View))
    )
    {
        ["aspnetcore"] = Hash("absexp", "-1", "sldexp", "12000000000", "data", "\u0002\0\0\0" + new string('i', 16)),
        ["spring"] = Hash("creationTime", "1", "lastAccessedTime", "1", "maxInactiveInterval", "1800", "sessionAttr:a", "1"),
    };

    public static ValueView Of(string framework) => s_values[framework];

    private static ValueView Hash(params string[] items) =>
        ValueView.Of(
            HashValue.Of([.. items.Select(item => new ReadOnlyMemory<byte>(Encoding.ASCII.GetBytes(item)))], IMemoryMeter.None)
        );
}
