using System.Net.Sockets;
using System.Text;
using Holdfast.Storage.Systems;

namespace Holdfast.Hosting;

/// <summary>Sends messages to systemd (<c>sd_notify(3)</c>). It handles them in their order, and never answers.</summary>
internal sealed class ServiceManager(string address)
{
    private const int SendTimeoutMs = 5000;

    /// <summary>Returns null if no service manager listens to this process.</summary>
    public static ServiceManager? Find() =>
        Environment.GetEnvironmentVariable("NOTIFY_SOCKET") switch
        {
            ['/', _, ..] path => new(path),
            ['@', _, ..] name => new($"\0{name[1..]}"),
            _ => null,
        };

    /// <summary>Puts a socket into the unit's file descriptor store. Returns null, or the reason why it could not be sent.</summary>
    public string? Store(string name, Socket socket) => Send($"FDSTORE=1\nFDNAME={name}", socket);

    /// <summary>Removes all sockets with this name from the store. Returns null, or the reason why that could not be sent.</summary>
    public string? Remove(string name) => Send($"FDSTOREREMOVE=1\nFDNAME={name}", attached: null);

    /// <summary>Ends the start of a unit with <c>Type=notify</c>. Returns null, or the reason why that could not be sent.</summary>
    public string? NotifyReady() => Send("READY=1", attached: null);

    private string? Send(string message, Socket? attached)
    {
        try
        {
            using Socket manager = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            manager.SendTimeout = SendTimeoutMs;
            manager.Connect(new UnixDomainSocketEndPoint(address));
            var bytes = Encoding.ASCII.GetBytes(message);
            if (attached is null)
            {
                manager.Send(bytes);
            }
            else
            {
                Platform.Current.SendWithSocket(manager, bytes, attached);
            }

            return null;
        }
        catch (Exception failure) when (failure is SocketException or IOException or ArgumentOutOfRangeException)
        {
            return failure.Message; // out of range is a path that is too long for a socket
        }
    }
}
