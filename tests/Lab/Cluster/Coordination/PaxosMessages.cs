using Holdfast.Lab.Cluster.Internode;
using Holdfast.Lab.Storage;

namespace Holdfast.Lab.Cluster.Coordination;

/// <summary>A step of a lightweight transaction on one partition.</summary>
internal abstract record PaxosRequest(long Id, TimeSpan ExpiresAt, ReadCommand Partition) : ReplicaRequest(Id, ExpiresAt);

internal sealed record PromiseRequest(long Id, TimeSpan ExpiresAt, ReadCommand Partition, long Ballot)
    : PaxosRequest(Id, ExpiresAt, Partition)
{
    public override Verb Verb => Verb.PaxosPrepare;
}

internal sealed record ProposeRequest(long Id, TimeSpan ExpiresAt, ReadCommand Partition, Proposal Proposal)
    : PaxosRequest(Id, ExpiresAt, Partition)
{
    public override Verb Verb => Verb.PaxosPropose;
}

/// <summary>Answered as a mutation is.</summary>
internal sealed record CommitRequest(long Id, TimeSpan ExpiresAt, long Ballot, Mutation Update)
    : PaxosRequest(Id, ExpiresAt, new ReadCommand(Update.Table, Update.Key))
{
    public override Verb Verb => Verb.PaxosCommit;
}

/// <summary>Whether the replica promised or accepted, and what it remembered before.</summary>
internal sealed record Vote(long Id, bool Agrees, PaxosState Before) : ReplicaResponse(Id)
{
    public override Verb Verb => Verb.PaxosResponse;
}
