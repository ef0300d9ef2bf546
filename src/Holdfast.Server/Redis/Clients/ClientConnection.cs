using System.Net;

namespace Holdfast.Redis.Clients;

/// <summary>What commands may know of a client's connection, and do to it. Any thread may call the actions.</summary>
/// <param name="Close">Ends it after the replies that are due.</param>
/// <param name="Abort">Ends it at once.</param>
internal sealed record ClientConnection(EndPoint? Remote, EndPoint? Local, Action Close, Action Abort);
