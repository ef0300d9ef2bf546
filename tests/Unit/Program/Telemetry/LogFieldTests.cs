using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Holdfast.Tests.Telemetry;

public sealed class LogFieldTests
{
    /// <summary>A parameter that is not in the text becomes a field. With two fields <c>level</c>, a filter for warnings misses the line.</summary>
    [Theory]
    [InlineData("holdfast")]
    [InlineData("Holdfast.Core")]
    [InlineData("Holdfast.Engines")]
    [InlineData("Holdfast.Protocols")]
    [InlineData("Holdfast.Proxy")]
    public void No_parameter_hides_a_field_that_every_line_has(string assembly) => Assert.Empty(
        from type in Assembly.Load(assembly).GetTypes()
        from method in type.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
        from line in method.GetCustomAttributes<LoggerMessageAttribute>()
        from parameter in method.GetParameters()
        where parameter.Name is "msg" or "appname" or "time" or "level" && parameter.ParameterType != typeof(LogLevel)
        where !Regex.IsMatch(line.Message, $@"\{{{parameter.Name}\b", RegexOptions.IgnoreCase)
        select $"{method.Name}({parameter.Name})");
}
