using System.Collections.Concurrent;
using System.Text;
using Holdfast.Frameworks.Serializers;
using Holdfast.Storage;
using Holdfast.Values;

namespace Holdfast.Frameworks;

/// <summary>Reads who is logged in to a session. The answer depends only on the session and the settings. Thread-safe.</summary>
/// <param name="ownAttributes"><c>sessions.user_attribute</c>. They count only in a session without the framework's own login.</param>
public sealed class UserFinder(IReadOnlyList<string> ownAttributes)
{
    /// <summary>A longer text is no id, and no client could ask for it.</summary>
    public const int MaxIdLength = 1024;

    private const int LargeBytes = 2048;

    private readonly IdAttribute[] _own = [.. ownAttributes.Select(name => new IdAttribute(name))];
    private readonly ConcurrentDictionary<Framework, Search> _searches = [];

    /// <summary>The fields by which a large hash is recognized as a session, and those that can have its user.</summary>
    public ReadOnlyMemory<byte>[] FieldsOfLargeHash =>
        field ??= [.. ValueMarks.FieldsOfHashes, .. FrameworkTable.All.SelectMany(row => SearchOf(row).Fields ?? [])];

    /// <summary>Returns none for a guest, and for a value that cannot be read.</summary>
    public IReadOnlyList<Login> Find(in RecognizedSession session)
    {
        var (format, search) = (session.Framework.Format, SearchOf(session.Framework));
        var item =
            search.Names is [] ? null
            : session.Value.Fields is { } hash ? ReadHash(hash, format, search)
            : search.MayBeIn(session.Value.Bytes) ? format.Read(Unpack(session.Value.Text, format))
            : null;
        if (item is null)
        {
            return [];
        }

        var logins = LoginAttributes.Find(item, format.Sections, search.Attributes);
        if (_own.Length > 0 && !logins.Exists(login => login.Guard is ""))
        {
            logins.InsertRange(0, LoginAttributes.Find(item, format.Sections, _own).Take(1));
        }

        logins.RemoveAll(login => login.Id.Length > MaxIdLength);
        logins.RemoveRange(Math.Min(logins.Count, OwnerStamp.MaxOwners), Math.Max(0, logins.Count - OwnerStamp.MaxOwners));
        return logins;
    }

    /// <summary>Returns a short value with the same users, so that a request passes over a large one only once. Null unless it is large JSON.</summary>
    public byte[]? Shorten(in RecognizedSession session) =>
        session.Value.Bytes.Length >= LargeBytes && SearchOf(session.Framework) is { MayBeJson: true } search
            ? JsonMembers.Select(session.Value.Bytes, search.Names)
            : null;

    /// <summary>Hashes all bytes on which <see cref="Find"/> depends, which is much faster than to read them.</summary>
    public ulong HashLogins(in RecognizedSession session, ulong seed)
    {
        var search = SearchOf(session.Framework);
        if (session.Value.Fields is not { } hash)
        {
            return (search.MayBeJson ? JsonMembers.HashOf(session.Value.Bytes, search.Names, seed) : null)
                ?? KeyNames.Hash(session.Value.Bytes, seed + 1);
        }

        if (search.Fields is null)
        {
            foreach (var (field, value) in hash.Pairs)
            {
                seed = KeyNames.Hash(value.Span, KeyNames.Hash(field.Span, seed));
            }

            return seed;
        }

        foreach (var name in search.Fields)
        {
            seed = KeyNames.Hash((hash.Find(name) ?? default).Span, seed);
        }

        return seed;
    }

    /// <summary>The hash of ASP.NET Core is stored as a string.</summary>
    private static ReadOnlyMemory<byte> Unpack(ReadOnlyMemory<byte> text, SessionFormat format) =>
        format.Field is not null && DistributedCacheText.Unpack(text) is [.., var data] ? data : text;

    private static Item? ReadHash(HashValue hash, SessionFormat format, Search search)
    {
        if (search.Fields is not { } fields)
        {
            return format.Read(hash.Pairs);
        }

        List<(ReadOnlyMemory<byte> Field, ReadOnlyMemory<byte> Value)> pairs = [];
        foreach (var name in fields)
        {
            if (hash.Find(name) is { } value)
            {
                pairs.Add((name, value));
            }
        }

        return pairs is [] ? null : format.Read(pairs);
    }

    private Search SearchOf(Framework framework) => _searches.GetOrAdd(framework, static (row, own) => new(row, own), _own);

    /// <summary>Where the sessions of one framework can have a user.</summary>
    private sealed class Search
    {
        private readonly bool _mayBeCompressed;

        public Search(Framework framework, IdAttribute[] own)
        {
            // Of an unknown framework, each attribute would be a guess.
            var format = framework.Format;
            Attributes = framework == UnknownFramework.Row ? [] : format.Logins;
            var paths = Attributes
                .Concat(framework == FrameworkVariants.Package ? [] : own)
                .Select(one => one.Name)
                .Distinct()
                .ToList();
            Names = [.. paths.Select(path => Encoding.UTF8.GetBytes(path.Split('.', '*')[0]))];
            Fields =
                format.Field is { } whole ? [Encoding.UTF8.GetBytes(whole)]
                : format.FieldPrefix is { } prefix && !paths.Exists(path => path.Contains('*', StringComparison.Ordinal))
                    ? [.. paths.SelectMany(StartsOf).Distinct().Select(name => Encoding.UTF8.GetBytes(prefix + name))]
                : null;
            _mayBeCompressed = format.MayBeCompressed;
            MayBeJson = format.Sections is [] && format.Serializers.Contains(Serializer.Json);
        }

        /// <summary>Whether a session can be a JSON object with the attributes at its top.</summary>
        public bool MayBeJson { get; }

        public IdAttribute[] Attributes { get; }

        /// <summary>How the name of each attribute begins.</summary>
        public byte[][] Names { get; }

        /// <summary>The fields of a hash that can have a user; null for any.</summary>
        public byte[][]? Fields { get; }

        /// <summary>The session of a guest usually lacks the names, and a search for them is many times faster than a reader.</summary>
        public bool MayBeIn(ReadOnlySpan<byte> value)
        {
            foreach (var name in Names)
            {
                if (value.IndexOf(name) >= 0)
                {
                    return true;
                }
            }

            return _mayBeCompressed;
        }

        /// <summary>The name of a field can have dots too.</summary>
        private static IEnumerable<string> StartsOf(string path) =>
            Enumerable.Range(1, path.Length).Where(end => end == path.Length || path[end] == '.').Select(end => path[..end]);
    }
}
