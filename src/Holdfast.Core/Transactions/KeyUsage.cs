namespace Holdfast.Transactions;

/// <summary>How often the commands of a transaction have used one key. Only the metrics and the alarm need this.</summary>
/// <param name="Requests">The commands that have used the key. A script or a queue of commands counts as one.</param>
/// <param name="IsLookedUp">True if a command has asked for the stored entry, and not only read it in order to write or delete.</param>
/// <param name="Misses">How many such commands have found nothing.</param>
public readonly record struct KeyUsage(int Requests, bool IsLookedUp, int Misses);
