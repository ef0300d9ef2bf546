using System.Text;
using Holdfast.Pages;
using Holdfast.Pages.Repair;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Transactions;
using Holdfast.Values;

namespace Holdfast.Admin;

/// <summary>Finds unencrypted key rings of ASP.NET Core. Everybody knows their usual name, so a copy of the data reveals them.</summary>
internal static class KeyRingFindings
{
    private const string UsualName = "DataProtection-Keys";

    /// <summary>A ring gains four keys a year.</summary>
    private const long MaxRingBytes = 4 * 1024 * 1024;

    /// <summary>ASP.NET Core replaces this element when it encrypts a key.</summary>
    private static ReadOnlySpan<byte> PlainSecret => "<masterKey"u8;

    /// <summary>Never throws. A storage that cannot be read has findings of its own.</summary>
    /// <param name="count">Names the databases in use. Without them, only database 0 is searched.</param>
    public static async Task<List<Finding>> ReadAsync(SessionService service, SessionCount count)
    {
        List<Finding> findings = [];
        foreach (var database in count.Databases?.Select(one => one.Database) ?? [0])
        {
            try
            {
                if (await HasPlainKeyAsync(service, Databases.KeyOf(database, Encoding.ASCII.GetBytes(UsualName))))
                {
                    findings.Add(Describe(database));
                }
            }
            catch (Exception unreadable) when (unreadable is StoreFailedException or DamagedValueException)
            {
                continue; // the next status reads the ring again
            }
            catch (Exception fault)
            {
                service.Failures.Faulted(StoreOperation.Read, fault, null);
            }
        }

        return findings;
    }

    private static Finding Describe(int database) =>
        new(
            Impact.Warning,
            $"ASP.NET Core's key ring {UsualName} in database {database} has unencrypted keys, so a copy of the data can forge logins. "
                + "See docs/operate/security.md#the-key-ring-of-aspnet-core."
        );

    private static async Task<bool> HasPlainKeyAsync(SessionService service, SessionKey key)
    {
        if (!service.Store.Supports(key, Need.Conditions))
        {
            return false; // such a key cannot be a list
        }

        DirectPageCalls calls = new(service.Store);
        var entry = (await calls.ReadAsync([key]))[0];
        using var stored = entry?.Value;
        EntryValue? value = entry?.Kind switch
        {
            EntryKind.List => EntryValue.Decode(EntryKind.List, stored!.ToMemory(), IMemoryMeter.None),
            EntryKind.PagedList when stored is not ILazyEntry => new StoredCollection(
                key,
                EntryKind.PagedList,
                stored!.ToMemory(),
                new(calls, IMemoryMeter.None, service.Pages.Limits)
            ).Value,
            _ => null,
        };
        return value is IListValue ring
            && value.TotalSize <= MaxRingBytes
            && (await ring.ReadAsync(new Ranks(0, ring.Count))).Any(element => element.Span.IndexOf(PlainSecret) >= 0);
    }
}
