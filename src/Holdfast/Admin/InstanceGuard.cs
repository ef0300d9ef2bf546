using System.Globalization;

namespace Holdfast.Admin;

/// <summary>
/// Refuses a request that is meant for another instance. A command says in headers which one it means, because the admin port
/// or a socket can belong to any instance on the machine.
/// </summary>
/// <param name="address">Where this instance serves sessions.</param>
/// <param name="listenPort">It names the instance also while HTTP is off.</param>
/// <param name="dataFolder">Its data folder without links; null if it has none.</param>
internal sealed class InstanceGuard(Uri address, int listenPort, string? dataFolder)
{
    /// <summary>The port for sessions.</summary>
    public const string PortHeader = "Holdfast-Instance-Port";

    /// <summary>The data folder without links, percent-encoded.</summary>
    public const string DataHeader = "Holdfast-Instance-Data";

    /// <summary>The same handler behind this check.</summary>
    public RequestDelegate Protect(RequestDelegate handle) =>
        context => IsMeant(context.Request.Headers) ? handle(context) : Misdirected.SendAsync(context);

    private bool IsMeant(IHeaderDictionary headers)
    {
        string? port = headers[PortHeader];
        string? data = headers[DataHeader];
        return (port is null || port == listenPort.ToString(CultureInfo.InvariantCulture))
            && (data is null || Uri.UnescapeDataString(data) == dataFolder);
    }

    private AdminProblem Misdirected =>
        new("Misdirected request", StatusCodes.Status421MisdirectedRequest, $"belongs to another instance ({address})");
}
