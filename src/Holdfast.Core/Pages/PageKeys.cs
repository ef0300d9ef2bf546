using System.Text;
using Holdfast.Sessions;

namespace Holdfast.Pages;

/// <summary>The service's own entries that belong to a paged collection, beside its <see cref="OwnerKey"/>. Its id is no secret.</summary>
internal static class PageKeys
{
    public static SessionKey Page(long collection, long number) => PageKey.Of(collection, number);

    /// <summary>Keeps the pages of a <see cref="PageUpload"/>, which have no root yet.</summary>
    public static SessionKey Upload(long collection) => Of($"\0holdfast-upload/{collection:x}");

    /// <summary>While it exists, only its holder changes the collection.</summary>
    public static SessionKey Lease(long collection) => Of($"\0holdfast-lease/{collection:x}");

    /// <summary>Written after the sweeper has missed the root. A failover that brings the root back loses this entry too.</summary>
    public static SessionKey Orphan(long collection) => Of($"\0holdfast-orphan/{collection:x}");

    private static SessionKey Of(string name) => new(Encoding.ASCII.GetBytes(name));
}
