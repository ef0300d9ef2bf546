namespace Holdfast.Engines.Embedded.Files;

/// <summary>What <see cref="WalVerifier"/> found in a log.</summary>
/// <param name="Damage">The kind and the position of a record that cannot be replayed, or null.</param>
/// <param name="TornAt">The position of the last record if it ends in sectors of zeros, or else null.</param>
internal readonly record struct LogCheck(string? Damage, long? TornAt);
