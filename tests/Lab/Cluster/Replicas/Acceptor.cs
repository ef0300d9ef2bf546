using Holdfast.Lab.Cluster.Coordination;
using Holdfast.Lab.Storage;

namespace Holdfast.Lab.Cluster.Replicas;

/// <summary>A replica's part in lightweight transactions: it promises, accepts and commits.</summary>
internal static class Acceptor
{
    public static ReplicaResponse Answer(PaxosRequest request, ReplicaStore store, TimeSpan now)
    {
        var log = new PaxosLog(store, request.Partition.Table, request.Partition.Key);
        var before = log.Read();
        return request switch
        {
            PromiseRequest prepare when prepare.Ballot > before.Promised => Once(
                log.Promise(prepare.Ballot, now),
                new Vote(request.Id, Agrees: true, before)
            ),
            ProposeRequest propose when propose.Proposal.Ballot >= before.Promised => Once(
                log.Accept(propose.Proposal, now),
                new Vote(request.Id, Agrees: true, before)
            ),
            CommitRequest commit => Once(log.Commit(commit.Ballot, commit.Update, now), new MutationResponse(request.Id)),
            _ => new Vote(request.Id, Agrees: false, before),
        };

        ReplicaResponse Once(WriteOutcome saved, ReplicaResponse done) =>
            saved == WriteOutcome.Applied ? done : new FailureResponse(request.Id, FailureReason.Unknown);
    }
}
