using System.Net;
using System.Net.Sockets;
using System.Text;
using Xunit;

namespace Holdfast.Acceptance.Cluster;

/// <summary>Where a request waits while its pod stands still.</summary>
internal enum WaitingPlace
{
    OpenConnection,

    /// <summary>MediaWiki connects for each page.</summary>
    NewConnection,

    /// <summary>The sidecar stands still too, and passes the request on when the pod goes on.</summary>
    Sidecar,
}

/// <summary>A page saves a session through a pod that stands still, while its user logs out through another pod.</summary>
internal static class StoppedPod
{
    private static readonly TimeSpan s_standstill = TimeSpan.FromMilliseconds(300);

    /// <summary>Returns whether the session exists after both have been answered.</summary>
    /// <param name="stopped">Gets the save.</param>
    /// <param name="other">Gets the logout.</param>
    /// <param name="key">Of the session.</param>
    /// <param name="place">Where the save waits.</param>
    public static async Task<bool> IsLogoutUndoneAsync(KaskPod stopped, KaskPod other, string key, WaitingPlace place)
    {
        var isConnectionNew = place == WaitingPlace.NewConnection;
        using HttpClient http = new();
        Uri session = new(other.Sessions, $"./{key}");
        using var login = await http.PostAsync(session, new StringContent("logged in"));
        Assert.Equal(HttpStatusCode.Created, login.StatusCode);
        using TcpClient page = new();
        await (isConnectionNew ? Task.CompletedTask : page.ConnectAsync(stopped.Root.Host, stopped.Root.Port));

        HoldfastProcess.Signal(stopped.Process.Id, HoldfastProcess.SigStop);
        await (isConnectionNew ? page.ConnectAsync(stopped.Root.Host, stopped.Root.Port) : Task.CompletedTask);
        var save = $"POST {session.AbsolutePath} HTTP/1.1\r\nHost: localhost\r\nContent-Length: 4\r\n\r\nlate";
        await page.GetStream().WriteAsync(Encoding.ASCII.GetBytes(place == WaitingPlace.Sidecar ? "" : save));
        await Task.Delay(s_standstill, TimeProvider.System);
        using var logout = await http.DeleteAsync(session);
        HoldfastProcess.Signal(stopped.Process.Id, HoldfastProcess.SigCont);
        await page.GetStream().WriteAsync(Encoding.ASCII.GetBytes(place == WaitingPlace.Sidecar ? save : ""));

        using StreamReader answer = new(page.GetStream());
        Assert.Equal(HttpStatusCode.NoContent, logout.StatusCode);
        Assert.Matches("^HTTP/1.1 (201|409) ", await answer.ReadLineAsync());
        return await KaskPod.StatusOfAsync(session) != HttpStatusCode.NotFound;
    }
}
