using Holdfast.Storage;

namespace Holdfast.Pages;

/// <summary>The service's own entries that belong to a paged collection, beside its <see cref="OwnerKey"/>. Its id is no secret.</summary>
public static class PageKeys
{
    public static SessionKey Page(long collection, long number) => PageKey.Of(collection, number);

    public static SessionKey Upload(long collection) => RecordFamilies.Upload.KeyOf($"{collection:x}");

    public static SessionKey Lease(long collection) => RecordFamilies.Lease.KeyOf($"{collection:x}");

    public static SessionKey Orphan(long collection) => RecordFamilies.Orphan.KeyOf($"{collection:x}");
}
