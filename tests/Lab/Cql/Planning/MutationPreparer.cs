using Holdfast.Lab.Cql.Schema;
using Holdfast.Lab.Cql.Syntax;

namespace Holdfast.Lab.Cql.Planning;

/// <summary>Prepares INSERT, UPDATE and DELETE.</summary>
internal static class MutationPreparer
{
    public static PreparedStatement Prepare(
        string query, string? used, Statement statement, int markers, SchemaState schema)
    {
        var name = statement switch
        {
            InsertStatement insert => insert.Into,
            UpdateStatement update => update.Table,
            _ => ((DeleteStatement)statement).From,
        };
        var table = schema.Resolve(name, used);
        if (SystemTables.SystemKeyspaces.IsReadOnly(table.Keyspace))
        {
            throw CqlException.Unauthorized($"{table.Keyspace} keyspace is not user-modifiable.");
        }

        VariableCollector variables = new(markers, table);
        var condition = PreparedConditional.ConditionOf(statement, table, variables);
        var write = statement switch
        {
            InsertStatement insert => Insert(table, insert, variables),
            UpdateStatement update => Update(table, update, variables),
            _ => Delete(table, (DeleteStatement)statement, variables),
        };
        return condition is null
            ? new PreparedMutation(query, used, variables.ToVariables(), table, write)
            : new PreparedConditional(query, used, variables.ToVariables(), table, write, condition);
    }

    private static RowWrite Insert(TableMetadata table, InsertStatement insert, VariableCollector variables)
    {
        if (insert.Columns.Count != insert.Values.Count)
        {
            throw CqlException.Invalid("Unmatched column names/values");
        }

        Dictionary<string, ColumnValue> keys = new(StringComparer.Ordinal);
        List<ColumnWrite> columns = [];
        HashSet<string> seen = new(StringComparer.Ordinal);
        for (int i = 0; i < insert.Columns.Count; i++)
        {
            var column = table.Get(insert.Columns[i]);
            if (!seen.Add(column.Name))
            {
                throw CqlException.Invalid($"The column names contains duplicates");
            }

            if (column.IsPrimaryKey)
            {
                keys.Add(column.Name, ColumnValue.Of(column, insert.Values[i], variables));
            }
            else
            {
                columns.Add(new(column, BoundTerm.Create(insert.Values[i], column.Type, column.Name, variables)));
            }
        }

        var attributes = WriteAttributes.Read(insert.Using, variables);
        return new RowWrite(
            WriteKind.Insert, Keys([table.PartitionKey], keys)[0], Keys(table.Clustering, keys), columns, attributes);
    }

    private static RowWrite Update(TableMetadata table, UpdateStatement update, VariableCollector variables)
    {
        var attributes = WriteAttributes.Read(update.Using, variables);
        List<ColumnWrite> columns = [];
        foreach (var assignment in update.Assignments)
        {
            var column = table.Get(assignment.Column);
            if (column.IsPrimaryKey)
            {
                throw CqlException.Invalid($"PRIMARY KEY part {column.Name} found in SET part");
            }

            if (columns.Exists(c => c.Column == column))
            {
                throw CqlException.Invalid($"Multiple incompatible setting of column {column.Name}");
            }

            columns.Add(new(column, BoundTerm.Create(assignment.Value, column.Type, column.Name, variables)));
        }

        var keys = Where(table, update.Where, variables);
        return new RowWrite(
            WriteKind.Update, Keys([table.PartitionKey], keys)[0], Keys(table.Clustering, keys), columns, attributes);
    }

    private static RowWrite Delete(TableMetadata table, DeleteStatement delete, VariableCollector variables)
    {
        var attributes = WriteAttributes.Read(delete.Using, variables);
        var keys = Where(table, delete.Where, variables);
        var partition = Keys([table.PartitionKey], keys)[0];
        return table.Clustering.Any(c => keys.ContainsKey(c.Name))
            ? new RowWrite(WriteKind.DeleteRow, partition, Keys(table.Clustering, keys), [], attributes)
            : new RowWrite(WriteKind.DeletePartition, partition, [], [], attributes);
    }

    /// <summary>Every column of a key, in its order; refuses when one is missing.</summary>
    private static List<ColumnValue> Keys(
        IReadOnlyCollection<ColumnMetadata> columns, Dictionary<string, ColumnValue> given)
    {
        var missing = columns.Where(c => !given.ContainsKey(c.Name)).ToList();
        if (missing.Count > 0)
        {
            string what = missing[0].Kind == ColumnKind.PartitionKey ? "partition key parts" : "clustering keys";
            throw CqlException.Invalid($"Some {what} are missing: {string.Join(", ", missing.Select(c => c.Name))}");
        }

        return [.. columns.Select(c => given[c.Name])];
    }

    private static Dictionary<string, ColumnValue> Where(
        TableMetadata table, IReadOnlyList<ColumnTerm> where, VariableCollector variables)
    {
        Dictionary<string, ColumnValue> keys = new(StringComparer.Ordinal);
        foreach (var relation in where)
        {
            var column = table.Get(relation.Column);
            if (!column.IsPrimaryKey)
            {
                throw CqlException.Invalid($"Non PRIMARY KEY columns found in where clause: {column.Name} ");
            }

            if (!keys.TryAdd(column.Name, ColumnValue.Of(column, relation.Value, variables)))
            {
                throw CqlException.Invalid(
                    $"{column.Name} cannot be restricted by more than one relation if it includes an Equal");
            }
        }

        return keys;
    }
}
