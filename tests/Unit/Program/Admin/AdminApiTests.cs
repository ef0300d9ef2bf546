using Holdfast.Admin;
using Holdfast.Tests.Http;
using Xunit;

namespace Holdfast.Tests.Admin;

/// <summary>The compiler cannot see that a row lacks its JSON format or its method.</summary>
public sealed class AdminApiTests
{
    private static readonly List<AdminCall> s_rows =
    [
        .. typeof(AdminApi).GetFields().Select(field => field.GetValue(null)).OfType<AdminCall>(),
    ];

    [Fact]
    public void Each_type_of_a_row_has_a_JSON_format()
    {
        var types = s_rows.SelectMany(row => row.GetType().GetGenericArguments()).ToList();

        Assert.NotEmpty(types);
        Assert.All(types, type => Assert.NotNull(AdminJson.Default.GetTypeInfo(type)));
    }

    [Fact]
    public async Task An_instance_has_each_row_and_its_admin_port_refuses_each_POST()
    {
        await using var server = await TestServer.StartAsync();
        using HttpClient client = new();

        Assert.NotEmpty(s_rows);
        foreach (var row in s_rows.Except([AdminApi.ProxyStatus]))
        {
            var expected =
                row.Method == "POST" ? 403
                : row == AdminApi.Coordinators ? 501
                : 200;
            using HttpRequestMessage request = new(new(row.Method), new Uri(server.AdminAddress, row.Path));
            using var answer = await client.SendAsync(request);
            Assert.Equal((row.Path, expected), (row.Path, (int)answer.StatusCode));
        }
    }
}
