using System.Net;
using System.Net.Sockets;
using Holdfast.Lab.Commands;
using Xunit;

namespace Holdfast.Lab.Tests.Commands;

public sealed class LabCommandLineTests
{
    [Theory]
    [InlineData("frob", "frob")]
    [InlineData("up --frob", "--frob")]
    [InlineData("up --dc foo", "--dc foo: a name and a number of nodes from 1 to 100, as eqiad=3")]
    [InlineData("up --dc eqiad=0", "--dc eqiad=0: a name")]
    [InlineData("up --dc a=3 --dc a=3", "--dc a: named twice")]
    [InlineData("up --dc a=100 --dc b=100 --dc c=100", "more than 200 nodes")]
    [InlineData("up --base 10.0.0.1", "--base 10.0.0.1: a loopback address")]
    [InlineData("up --port 99999", "--port 99999: 1 to 65535")]
    [InlineData("up --port many", "'many'")]
    public async Task A_mistake_is_one_line_and_exit_code_2(string typed, string told)
    {
        var (code, line) = await RunAsync(typed.Split(' '));
        Assert.Equal(2, code);
        Assert.Contains(told, line, StringComparison.Ordinal);
        Assert.StartsWith("lab: ", line, StringComparison.Ordinal);
        Assert.Equal(1, line.Count(c => c == '\n'));
    }

    [Fact]
    public async Task A_port_that_is_taken_is_one_line_with_the_address()
    {
        using var taken = new TcpListener(IPAddress.Parse("127.19.7.1"), Ports.Free("127.19.7.1"));
        taken.Start();
        var port = ((IPEndPoint)taken.LocalEndpoint).Port;
        var (code, line) = await RunAsync(["up", "--base", "127.19.7.1", "--port", $"{port}"]);
        Assert.Equal(2, code);
        Assert.StartsWith($"lab: nodes from 127.19.7.1:{port} on: ", line, StringComparison.Ordinal);
    }

    private static async Task<(int Code, string Error)> RunAsync(string[] arguments)
    {
        using var error = new StringWriter();
        var code = await LabCommandLine.RunAsync(arguments, error);
        return (code, error.ToString());
    }
}
