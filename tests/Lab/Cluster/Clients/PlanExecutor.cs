using Holdfast.Lab.Cluster.Coordination;
using Holdfast.Lab.Cluster.Topology;
using Holdfast.Lab.Cql;
using Holdfast.Lab.Cql.Planning;
using Holdfast.Lab.Cql.Schema;
using Holdfast.Lab.Cql.SystemTables;
using Holdfast.Lab.Protocol.Responses;
using Holdfast.Lab.Storage;

namespace Holdfast.Lab.Cluster.Clients;

/// <summary>Carries out what a statement planned: asks the coordinator, the node's own tables, or the schema.</summary>
internal sealed class PlanExecutor(NodeProcess process)
{
    private readonly Dictionary<string, (ReplicationParameters Parameters, Replication Replication)> replications =
        new(StringComparer.Ordinal); // by name alone

    public void Execute(
        Plan plan, ConsistencyLevel level, long nowSeconds, RowPresentation presentation, Action<Response, RequestError?> answer)
    {
        switch (plan)
        {
            case ReadPlan read:
                RefuseForReads(level);
                Read(read, level, nowSeconds, presentation, answer);
                break;
            case MutationPlan mutation:
                RefuseForWrites(level);
                Write(mutation, level, answer);
                break;
            case LocalReadPlan local:
                var made = SystemTableRows.Of(local.Table, SystemView.Of(process), process.Schema.Current);
                answer(presentation.Present(local.Rows.FromSystemRows(made)), null);
                break;
            case SchemaPlan schema:
                answer(Change(schema), null);
                break;
            case TruncatePlan truncate:
                process.Coordinator.Truncate(truncate.Table.Id, error => answer(ResponseTo(error), error));
                break;
            default:
                throw new ArgumentException($"cannot carry out {plan.GetType().Name}", nameof(plan));
        }
    }

    /// <summary>The result always names its columns, whatever the client asked: they depend on the outcome.</summary>
    public void WriteIf(
        ConditionalPlan plan, ConsistencyLevel level, ConsistencyLevel? serial, Action<Response, RequestError?> answer)
    {
        if (serial != ConsistencyLevel.LocalSerial)
        {
            throw CqlException.Invalid("Lightweight transactions of the lab need the serial consistency LOCAL_SERIAL");
        }

        if (level.IsSerial())
        {
            throw CqlException.Invalid($"{level.CqlName()} is not supported as conditional update commit consistency");
        }

        process.Coordinator.WriteIf(plan, ReplicationOf(plan.Table.Keyspace), level, (result, error) =>
            answer(result is null ? ResponseTo(error) : new RowsResponse(result.Columns, result.Rows, false, null, null), error));
    }

    public Replication ReplicationOf(string keyspace)
    {
        var parameters = process.Schema.Current.FindKeyspace(keyspace)?.Replication
            ?? throw CqlException.Invalid($"Keyspace '{keyspace}' does not exist");
        if (!replications.TryGetValue(keyspace, out var known) || !ReferenceEquals(known.Parameters, parameters))
        {
            known = (parameters, SchemaSync.ToTopology(parameters, process.Ring.Current.Members.Count));
            replications[keyspace] = known;
        }

        return known.Replication;
    }

    private void Read(
        ReadPlan plan, ConsistencyLevel level, long nowSeconds, RowPresentation presentation, Action<Response, RequestError?> answer)
    {
        var replication = ReplicationOf(plan.Table.Keyspace);
        if (plan.Key is not { } key)
        {
            process.Coordinator.Scan(plan.Table.Id, replication, level, Finish);
            return;
        }

        var command = new ReadCommand(plan.Table.Id, key);
        process.Coordinator.Read(command, replication, level, (data, error) => Finish(data is null ? [] : [data], error));

        void Finish(IEnumerable<PartitionData> partitions, RequestError? error) => answer(
            error is null ? presentation.Present(plan.Rows.FromPartitions(partitions, nowSeconds)) : ResponseTo(error), error);
    }

    private void Write(MutationPlan plan, ConsistencyLevel level, Action<Response, RequestError?> answer) =>
        process.Coordinator.Write(plan.Mutation, ReplicationOf(plan.Table.Keyspace), level, error => answer(ResponseTo(error), error));

    private Response Change(SchemaPlan plan)
    {
        var change = process.Schema.Apply(plan.Statement, plan.UsedKeyspace);
        return change is null ? new VoidResponse() : new SchemaChangeResponse("CREATED", change.Keyspace, change.Table);
    }

    private Response ResponseTo(RequestError? error) => error is null ? new VoidResponse() : ErrorTranslation.ToResponse(error, process);

    private static void RefuseForReads(ConsistencyLevel level)
    {
        if (level == ConsistencyLevel.Any)
        {
            throw CqlException.Invalid("ANY ConsistencyLevel is only supported for writes");
        }

        if (level.IsSerial())
        {
            throw CqlException.Invalid("Serial reads are not part of the lab");
        }
    }

    private static void RefuseForWrites(ConsistencyLevel level)
    {
        if (level.IsSerial())
        {
            throw CqlException.Invalid("You must use conditional updates for serializable writes");
        }
    }
}
