using System.Net;

namespace Holdfast.Engines.Cassandra.Cql.Protocol;

/// <summary>A change in the cluster that the server reports. <c>EndPoint</c> is null if no host went up or down.</summary>
internal sealed record ServerEvent(IPEndPoint? EndPoint, bool IsUp);

/// <summary>Reads the bodies of responses. Invalid ones throw a <see cref="ProtocolException"/> and nothing else.</summary>
internal static class ResponseReader
{
    private const int Rows = 2;
    private const int Prepared = 4;

    private const int GlobalTable = 0x01;
    private const int MorePages = 0x02;
    private const int NoMetadata = 0x04;
    private const int MetadataChanged = 0x08;

    private const int ColumnsMax = 1024;
    private const int DepthMax = 16;

    public static ServerEvent ReadEvent(in Envelope envelope)
    {
        BodyReader body = new(envelope.Body);
        if (body.String() != "STATUS_CHANGE")
        {
            return new ServerEvent(null, IsUp: false);
        }

        bool isUp = body.String() == "UP";
        return new ServerEvent(body.EndPoint(), isUp);
    }

    /// <summary>The response to PREPARE.</summary>
    public static PreparedStatement ReadPrepared(in Envelope envelope)
    {
        BodyReader body = ReadKind(envelope, out int kind);
        if (kind != Prepared)
        {
            throw new ProtocolException($"a result of kind {kind} in response to PREPARE");
        }

        byte[] id = body.ShortBytes().ToArray();
        byte[]? metadataId = envelope.Version == ProtocolVersion.V5 ? body.ShortBytes().ToArray() : null;
        if (id.Length == 0)
        {
            throw new ProtocolException("a prepared statement without an id");
        }

        // The metadata of the statement's values, with the numbers of the key columns.
        int flags = body.Int();
        int values = ReadColumnCount(ref body);
        body.Skip(2 * body.Count(2));
        SkipColumns(ref body, values, flags);
        return new PreparedStatement(id, metadataId, ReadMetadata(ref body, envelope.Version, out _, out _));
    }

    /// <summary>A result that must have rows.</summary>
    public static CqlRows ReadRows(in Envelope envelope) =>
        ReadResult(envelope, null) ?? throw new ProtocolException("a result without rows where rows were asked for");

    /// <summary>Any result. Null if it has no rows.</summary>
    /// <param name="envelope">The response.</param>
    /// <param name="prepared">The executed statement; null for a query.</param>
    /// <param name="columns">How many columns the rows must have at least; 0 also allows a result without rows.</param>
    public static CqlRows? ReadResult(in Envelope envelope, PreparedStatement? prepared, int columns = 0)
    {
        BodyReader body = ReadKind(envelope, out int kind);
        if (kind != Rows)
        {
            return columns == 0 && kind is 1 or 3 or 5 // void, USE, a schema change
                ? null
                : throw new ProtocolException($"a result of kind {kind} where rows were asked for");
        }

        int found = ReadMetadata(ref body, envelope.Version, out byte[]? newId, out bool hasMorePages);
        if (newId is not null)
        {
            prepared?.Learn(newId, found);
        }
        else if (prepared is { ResultColumns: > 0 and var known } && found != known)
        {
            throw new ProtocolException("rows of another shape than was prepared");
        }

        if (found < columns || hasMorePages)
        {
            throw new ProtocolException($"rows of {found} columns where {columns} were asked for, or a page of them");
        }

        return ResultRows.Read(ref body, found);
    }

    private static BodyReader ReadKind(in Envelope envelope, out int kind)
    {
        if (envelope.Opcode != Opcode.Result)
        {
            throw new ProtocolException($"{envelope.Opcode} where a result was expected");
        }

        BodyReader body = new(envelope.Body);
        kind = body.Int();
        return body;
    }

    /// <summary>Reads what precedes rows (section 4.2.5.2), and returns the number of columns. Names and types are skipped.</summary>
    private static int ReadMetadata(ref BodyReader body, ProtocolVersion version, out byte[]? newId, out bool hasMorePages)
    {
        int flags = body.Int();
        int columns = ReadColumnCount(ref body);
        hasMorePages = (flags & MorePages) != 0;
        if (hasMorePages)
        {
            _ = body.Bytes();
        }

        newId = version == ProtocolVersion.V5 && (flags & MetadataChanged) != 0 ? body.ShortBytes().ToArray() : null;
        SkipColumns(ref body, columns, flags);
        return columns;
    }

    private static int ReadColumnCount(ref BodyReader body)
    {
        int columns = body.Int();
        return columns is >= 0 and <= ColumnsMax ? columns : throw new ProtocolException($"rows of {columns} columns");
    }

    private static void SkipColumns(ref BodyReader body, int columns, int flags)
    {
        if ((flags & NoMetadata) != 0)
        {
            return;
        }

        bool isGlobal = (flags & GlobalTable) != 0;
        if (isGlobal)
        {
            body.SkipTexts(2); // keyspace and table
        }

        for (; columns > 0; columns--)
        {
            body.SkipTexts(isGlobal ? 1 : 3);
            SkipType(ref body, 0);
        }
    }

    private static void SkipType(ref BodyReader body, int depth)
    {
        if (depth > DepthMax)
        {
            throw new ProtocolException("a type nested too deeply");
        }

        const int userDefined = 0x0030;
        int type = body.Short();
        body.SkipTexts(type switch { 0x0000 => 1, userDefined => 2, _ => 0 });
        int parts = type switch
        {
            <= 0x0015 => 0,
            0x0020 or 0x0022 => 1, // list, set
            0x0021 => 2, // map
            userDefined or 0x0031 => body.Short(), // also a tuple
            _ => throw new ProtocolException($"a column of type 0x{type:X4}"),
        };
        for (; parts > 0; parts--)
        {
            body.SkipTexts(type == userDefined ? 1 : 0);
            SkipType(ref body, depth + 1);
        }
    }
}
