namespace Holdfast.Storage.Systems;

/// <summary>Says that a socket has new input.</summary>
/// <param name="Id">As it was given to <see cref="Epoll.Watch(System.Net.Sockets.Socket, long)"/>.</param>
/// <param name="HasBoundary">
/// True if a receive may stop early, although another one would not have to wait: before the end of the input, an error, or urgent data.
/// </param>
public readonly record struct SocketInput(long Id, bool HasBoundary);
