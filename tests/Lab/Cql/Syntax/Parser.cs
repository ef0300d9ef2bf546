using System.Globalization;

namespace Holdfast.Lab.Cql.Syntax;

/// <summary>
/// The part of CQL that Holdfast, Kask and their drivers send, as a recursive-descent grammar. <see cref="Parse"/> gives a
/// tree or throws a <see cref="CqlException"/>, whatever the text.
/// </summary>
internal sealed class Parser
{
    /// <summary>As in <c>frozen&lt;map&lt;text, text&gt;&gt;</c>. The limit also protects the stack.</summary>
    private const int TypeDepthMax = 3;

    private readonly TokenReader _reader;
    private int _markers;

    private Parser(string query) => _reader = new TokenReader(query);

    public static ParsedStatement Parse(string query)
    {
        Parser parser = new(query);
        var statement = parser.Statement();
        parser._reader.Take(";");
        parser._reader.Read(TokenKind.End);
        return new ParsedStatement(statement, parser._markers);
    }

    private Statement Statement()
    {
        var verb = _reader.Read(TokenKind.Word);
        return verb switch
        {
            "select" => Select(),
            "insert" => Insert(),
            "update" => Update(),
            "delete" => Delete(),
            "truncate" => new TruncateStatement(Table()),
            "use" => new UseStatement(_reader.Name()),
            "create" => _reader.Take("keyspace") ? CreateKeyspace() : CreateTable(),
            "alter" or "begin" or "describe" or "drop" or "grant" or "list" or "revoke" => throw CqlException.Invalid(
                $"{verb.ToUpperInvariant()} is not part of the lab"
            ),
            _ => throw CqlException.Syntax("The first word begins no statement"),
        };
    }

    private SelectStatement Select()
    {
        var selectors = _reader.Take("*") ? [] : _reader.Separated(Selector);
        _reader.Expect("from");
        var table = Table();
        var where = _reader.Take("where") ? _reader.Separated(Relation, "and") : [];
        return new SelectStatement(table, selectors, where, _reader.Take("limit") ? Term() : null);
    }

    private Selector Selector() =>
        _reader.Take("now", "(", ")") ? new(SelectorKind.Now, "")
        : _reader.Take("ttl", "(") ? new(SelectorKind.Ttl, Argument())
        : _reader.Take("writetime", "(") ? new(SelectorKind.WriteTime, Argument())
        : _reader.Take("token", "(") ? new(SelectorKind.Token, Argument())
        : new(SelectorKind.Column, _reader.Name());

    private Relation Relation()
    {
        if (!_reader.Take("token", "("))
        {
            var (name, value) = ColumnTerm();
            return new Relation(name, RelationKind.Equal, value);
        }

        var column = Argument();
        var kind =
            _reader.Take(">") ? RelationKind.TokenAfter
            : _reader.Take("<=") ? RelationKind.TokenUpTo
            : throw _reader.Unexpected();
        return new Relation(column, kind, Term());
    }

    /// <summary>Reads a function's column and the closing parenthesis.</summary>
    private string Argument()
    {
        var column = _reader.Name();
        _reader.Expect(")");
        return column;
    }

    private InsertStatement Insert()
    {
        _reader.Expect("into");
        var table = Table();
        var columns = Between("(", _reader.Name, ")");
        _reader.Expect("values");
        return new InsertStatement(table, columns, Between("(", Term, ")"), Using(withTtl: true));
    }

    private UpdateStatement Update()
    {
        var table = Table();
        var clause = Using(withTtl: true);
        _reader.Expect("set");
        return new UpdateStatement(
            table,
            clause,
            _reader.Separated(ColumnTerm),
            Where(),
            _reader.Take("if") ? ColumnTerm() : null
        );
    }

    private DeleteStatement Delete()
    {
        _reader.Expect("from");
        return new DeleteStatement(Table(), Using(withTtl: false), Where());
    }

    private UsingClause Using(bool withTtl)
    {
        UsingClause clause = new(null, null);
        for (var word = "using"; _reader.Take(word); word = "and")
        {
            clause =
                _reader.Take("timestamp") ? clause with { Timestamp = Term() }
                : withTtl && _reader.Take("ttl") ? clause with { TimeToLive = Term() }
                : throw _reader.Unexpected();
        }

        return clause;
    }

    private List<ColumnTerm> Where()
    {
        _reader.Expect("where");
        return _reader.Separated(ColumnTerm, "and");
    }

    private ColumnTerm ColumnTerm()
    {
        var column = _reader.Name();
        _reader.Expect("=");
        return new ColumnTerm(column, Term());
    }

    private Term Term() =>
        _reader.Take("?") ? new Marker(_markers++)
        : _reader.Take("null") ? new Literal(LiteralKind.Null, "null")
        : _reader.Current.Kind switch
        {
            TokenKind.String => new Literal(LiteralKind.String, _reader.Read(TokenKind.String)),
            TokenKind.Hex => new Literal(LiteralKind.Hex, _reader.Read(TokenKind.Hex)),
            _ => new Literal(LiteralKind.Integer, _reader.Read(TokenKind.Integer)),
        };

    private CreateKeyspaceStatement CreateKeyspace()
    {
        var ifNotExists = _reader.Take("if", "not", "exists");
        var keyspace = _reader.Name();
        return _reader.Take("with", "replication", "=")
            ? new CreateKeyspaceStatement(keyspace, ifNotExists, Between("{", ReplicationOption, "}"))
            : throw _reader.Unexpected();
    }

    private KeyValuePair<string, string> ReplicationOption()
    {
        var name = _reader.Read(TokenKind.String);
        _reader.Expect(":");
        return new(name, _reader.Read(_reader.Current.Kind == TokenKind.Integer ? TokenKind.Integer : TokenKind.String));
    }

    private CreateTableStatement CreateTable()
    {
        _reader.Expect("table");
        var ifNotExists = _reader.Take("if", "not", "exists");
        var table = Table();
        List<ColumnDefinition> columns = [];
        List<string> key = [];
        _reader.Expect("(");
        do
        {
            if (key.Count == 0 && _reader.Take("primary", "key"))
            {
                key = Between("(", _reader.Name, ")");
                continue;
            }

            columns.Add(new ColumnDefinition(_reader.Name(), Type(1)));
            if (key.Count == 0 && _reader.Take("primary", "key"))
            {
                key = [columns[^1].Name];
            }
        } while (_reader.Take(","));

        _reader.Expect(")");
        return new CreateTableStatement(
            table,
            ifNotExists,
            columns,
            key,
            _reader.Take("with", "gc_grace_seconds", "=") ? GraceSeconds() : null
        );
    }

    private int GraceSeconds() =>
        int.TryParse(_reader.Read(TokenKind.Integer), NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            ? seconds
            : throw CqlException.Configuration($"gc_grace_seconds must be from 0 to {int.MaxValue}");

    private TypeSyntax Type(int depth)
    {
        var name = _reader.Read(TokenKind.Word);
        var hasArguments = depth < TypeDepthMax && name is "frozen" or "list" or "map" or "set";
        return new TypeSyntax(name, hasArguments ? Between("<", () => Type(depth + 1), ">") : []);
    }

    private TableName Table()
    {
        var first = _reader.Name();
        return _reader.Take(".") ? new TableName(first, _reader.Name()) : new TableName(null, first);
    }

    private List<T> Between<T>(string open, Func<T> item, string close)
    {
        _reader.Expect(open);
        var items = _reader.Separated(item);
        _reader.Expect(close);
        return items;
    }
}

/// <param name="Statement">The tree.</param>
/// <param name="MarkerCount">How many bind markers it has.</param>
internal sealed record ParsedStatement(Statement Statement, int MarkerCount);
