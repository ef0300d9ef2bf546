namespace Holdfast.Redis.Clients;

/// <summary>What a connection remembers from one command to the next. Only commands that run alone change it.</summary>
internal sealed class Client(Login login)
{
    public Login Login => login;

    public bool IsResp3 { get; set; }

    /// <summary>The connection closes after the reply.</summary>
    public bool HasQuit { get; set; }
}
