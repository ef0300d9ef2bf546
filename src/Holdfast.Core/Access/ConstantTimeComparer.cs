using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Holdfast.Access;

/// <summary>Compares credentials in constant time. Attackers cannot predict hash codes, because .NET seeds them at random.</summary>
internal sealed class ConstantTimeComparer : IEqualityComparer<string>
{
    public bool Equals(string? x, string? y) =>
        CryptographicOperations.FixedTimeEquals(MemoryMarshal.AsBytes(x.AsSpan()), MemoryMarshal.AsBytes(y.AsSpan()));

    public int GetHashCode(string credential) => credential.GetHashCode(StringComparison.Ordinal);
}
