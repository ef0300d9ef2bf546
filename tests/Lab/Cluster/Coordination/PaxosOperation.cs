using Holdfast.Lab.Cluster.Topology;
using Holdfast.Lab.Cql.Planning;
using Holdfast.Lab.Simulation;
using Holdfast.Lab.Storage;

namespace Holdfast.Lab.Cluster.Coordination;

/// <summary>
/// One conditional update at its coordinator, at LOCAL_SERIAL, by the Paxos of Cassandra 4.0: get promises, finish what an
/// earlier coordinator left, read, propose, commit. The replicas of this data centre vote; the commit goes to all, at the
/// request's level.
/// </summary>
internal sealed class PaxosOperation(
    NodeProcess process,
    ConditionalPlan plan,
    Replication replication,
    ConsistencyLevel level,
    RequestTimeouts timeouts,
    Randomness randomness,
    Action<RowSet?, RequestError?> answer
)
{
    private const ConsistencyLevel Serial = ConsistencyLevel.LocalSerial;

    private static readonly TimeSpan BackOffMax = TimeSpan.FromMilliseconds(100);

    private readonly TimeSpan began = process.Life.Now;
    private readonly ReadCommand partition = new(plan.Update.Table, plan.Update.Key);
    private List<int> voters = [];
    private int quorum;
    private long ballot = long.MinValue;
    private long highestSeen = long.MinValue;
    private int contentions;

    /// <summary>Begins, or begins again with a higher ballot.</summary>
    public void Prepare()
    {
        if (process.Life.Now - began >= timeouts.Contention)
        {
            TimeOut(0, quorum);
            return;
        }

        var ring = process.Ring.Rings.PlanWrite(partition.Token, replication);
        var local = ring.All.Where(n => process.DatacenterOf(n) == process.Node.Datacenter).ToList();
        quorum = ConsistencyRules.Quorum(local.Count);
        voters = local.FindAll(process.Gossiper.IsAlive);
        if (voters.Count < quorum)
        {
            answer(null, new Unavailable(Serial, quorum, voters.Count));
            return;
        }

        ballot = Math.Max(process.Clients.NextTimestamp(), Math.Max(ballot, highestSeen) + 1);
        Poll(
            (id, expires) => new PromiseRequest(id, expires, partition, ballot),
            votes => votes.Count >= quorum || Agreeing(votes) < votes.Count,
            Prepared,
            received => TimeOut(received, quorum)
        );
    }

    private void Prepared(SortedList<int, Vote> votes)
    {
        var states = votes.Values.Select(v => v.Before).ToList();
        highestSeen = Math.Max(highestSeen, states.Max(s => s.Promised));
        if (Agreeing(votes) < votes.Count)
        {
            BackOff();
            return;
        }

        var accepted = states.MaxBy(s => s.Accepted.Ballot)!.Accepted;
        var committed = states.MaxBy(s => s.Committed.Ballot)!.Committed;
        if (accepted.Update is { } unfinished && accepted.Ballot > committed.Ballot)
        {
            Finish(Proposal.Of(ballot, unfinished));
            return;
        }

        var behind = votes.Keys.Where(n => votes[n].Before.Committed.Ballot != committed.Ballot).ToList();
        if (behind.Count > 0)
        {
            process.Coordinator.Remind(behind, committed.Ballot, committed.Update!);
            Prepare();
            return;
        }

        process.Coordinator.Read(partition, replication, ConsistencyLevel.LocalQuorum, Compare);
    }

    /// <summary>Somebody's proposal may have been chosen: it takes effect now, before this request looks at the row.</summary>
    private void Finish(Proposal unfinished) =>
        Propose(
            unfinished,
            isHopeless: votes => voters.Count - (votes.Count - Agreeing(votes)) < quorum,
            accepted: () => Commit(unfinished, "CAS", Prepare),
            refused: _ => BackOff()
        );

    /// <summary>
    /// A condition that does not hold is proposed too, without a change: no older proposal can be finished after it.
    /// </summary>
    private void Compare(PartitionData? current, RequestError? error)
    {
        if (error is not null)
        {
            answer(null, error);
            return;
        }

        var (applies, result) = plan.Judge(current!);
        var changes = applies && !plan.Update.Update.Rows[0].IsEmpty;
        var proposal = changes ? Proposal.Of(ballot, plan.Update) : new Proposal(ballot, null);
        Propose(
            proposal,
            isHopeless: votes => votes.Count == voters.Count,
            accepted: () => Commit(proposal, "SIMPLE", () => answer(result, null)),
            refused: Refused
        );
    }

    private void Refused(int acceptedBy)
    {
        if (acceptedBy == 0)
        {
            BackOff();
            return;
        }

        answer(null, new TransactionUnknown(Serial, acceptedBy, quorum));
    }

    private void Propose(Proposal proposal, Func<SortedList<int, Vote>, bool> isHopeless, Action accepted, Action<int> refused) =>
        Poll(
            (id, expires) => new ProposeRequest(id, expires, partition, proposal),
            votes => Agreeing(votes) >= quorum || isHopeless(votes),
            votes =>
            {
                if (Agreeing(votes) >= quorum)
                {
                    accepted();
                    return;
                }

                refused(Agreeing(votes));
            },
            received => TimeOut(received, voters.Count)
        );

    private void Commit(Proposal proposal, string writeType, Action committed)
    {
        if (proposal.Update is not { } update)
        {
            committed();
            return;
        }

        process.Coordinator.Write(update, replication, level, Written, proposal.Ballot);

        void Written(RequestError? error)
        {
            switch (error)
            {
                case null:
                    committed();
                    break;
                case WriteTimedOut late:
                    answer(null, new TransactionTimedOut(late.Level, late.Received, late.BlockFor, writeType, contentions));
                    break;
                default:
                    answer(null, error);
                    break;
            }
        }
    }

    private void Poll(
        Func<long, TimeSpan, PaxosRequest> request,
        Func<SortedList<int, Vote>, bool> isDecided,
        Action<SortedList<int, Vote>> decided,
        Action<int> timedOut
    ) =>
        process.Coordinator.Poll(id => new PaxosRound(id, isDecided, decided, timedOut), voters, began + timeouts.Write, request);

    private void BackOff()
    {
        contentions++;
        process.Life.After(randomness.Between(TimeSpan.Zero, BackOffMax), Prepare);
    }

    private void TimeOut(int received, int blockFor) =>
        answer(null, new TransactionTimedOut(Serial, received, blockFor, "CAS", contentions));

    private static int Agreeing(SortedList<int, Vote> votes) => votes.Values.Count(v => v.Agrees);
}
