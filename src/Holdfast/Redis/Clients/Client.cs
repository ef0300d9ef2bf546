using Holdfast.Operations;

namespace Holdfast.Redis.Clients;

/// <summary>What a connection remembers from one command to the next. Only commands that run alone change it.</summary>
/// <param name="id">Different for each connection of the process.</param>
/// <param name="address">For the log.</param>
internal sealed class Client(long id, string address, Login login, SessionService sessions) : IDisposable
{
    public long Id => id;

    public string Address => address;

    public Login Login => login;

    public PendingTransaction Pending { get; } = new(sessions);

    public int Database { get; set; }

    public bool IsResp3 { get; set; }

    /// <summary>What the client calls itself; null for nothing.</summary>
    public string? Name { get; set; }

    /// <summary>The connection closes after the reply.</summary>
    public bool HasQuit { get; set; }

    public void Dispose() => Pending.Clear();
}
