namespace Holdfast.Naming;

/// <summary>The live keys that are neither marked as sessions nor have the secret that new values get.</summary>
/// <param name="Locked">Those whose secret this instance lacks.</param>
/// <param name="WithoutSecret">Those that their name alone opens. The sessions of version 0.7 have no mark, and are among them.</param>
/// <param name="OfOlderSecret">Those with another secret of this instance.</param>
public sealed record SecretReport(long Locked = 0, long WithoutSecret = 0, long OfOlderSecret = 0);
