namespace Holdfast.Storage.Systems;

/// <summary>What the kernel knows of the data that a TCP connection has got.</summary>
/// <param name="Age">A time that has surely passed since the last data.</param>
/// <param name="Segments">The segments with data so far. The count wraps around.</param>
/// <param name="SinceSend">The time since this side last sent data, or else since the connection began.</param>
public readonly record struct TcpInput(TimeSpan Age, uint Segments, TimeSpan SinceSend);
