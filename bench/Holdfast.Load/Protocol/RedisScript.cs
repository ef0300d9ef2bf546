using System.Globalization;
using System.Text;

namespace Holdfast.Load.Protocol;

/// <summary>The Redis commands of each operation, beside the replies that they must get.</summary>
internal sealed class RedisScript(Operation operation, SessionSet sessions, int batch, TimeProvider time) : IScript
{
    private const int LifeSeconds = 86_400;
    private const int GuidLength = 36;

    // Each new member or lock differs from all others, because a round can end before it is removed.
    private static int s_lastMember;
    private static int s_changes;

    private readonly RespBuffer _request = new();
    private readonly RespBuffer _reply = new();
    private readonly byte[] _key = [.. sessions.Prefix, .. new byte[SessionSet.KeyLength]];
    private readonly byte[] _lockKey = [.. sessions.Prefix, .. new byte[SessionSet.KeyLength], .. "_LOCK"u8];
    private readonly byte[] _changed = new byte[operation == Operation.ChangePage ? sessions.ValueBytes : 0];
    private readonly byte[] _springKey = [.. "spring:session:sessions:"u8, .. new byte[GuidLength]];
    private int _session;
    private int _prepared;
    private int _member;

    // Servers return the fields of a hash in different orders.
    private bool _anyOrder;

    /// <summary>Whether each page ends with <c>WAIT 1</c>.</summary>
    public bool WaitsForReplica { get; init; }

    public int Steps => OwnSteps + (WaitsForReplica ? 1 : 0);

    private int OwnSteps =>
        operation switch
        {
            Operation.RenewalPage or Operation.WritePage or Operation.ChangePage or Operation.MemberChange => 2,
            Operation.HashPage => 3,
            Operation.LockedPage => 4,
            _ => 1,
        };

    public ReadOnlySpan<byte> Request => _request.Bytes;

    private static ReadOnlySpan<byte> SetName => "members"u8;

    private static ReadOnlySpan<byte> Unlock =>
        "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"u8;

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    public void Prepare(int session, int step)
    {
        _request.Clear();
        _reply.Clear();
        _session = session;
        _anyOrder = false;
        _prepared++;
        switch (operation, step)
        {
            case var _ when step == OwnSteps:
                _request.Array(3).Text("WAIT"u8).Text(1).Text(0);
                _reply.Integer(1);
                break;
            case (Operation.GetHit, _) or (Operation.LockedPage, 1):
            case (Operation.RenewalPage or Operation.WritePage or Operation.ChangePage, 0):
                _request.Array(2).Text("GET"u8).Text(Key(session));
                _reply.Text(sessions.Value(session));
                break;
            case (Operation.GetMiss, _):
                _request.Array(2).Text("GET"u8).Text(Key(session));
                _reply.Missing();
                break;
            case (Operation.Post, _):
                Set(session);
                break;
            case (Operation.WritePage, 1):
                _request.Array(4).Text("SETEX"u8).Text(Key(session)).Text(LifeSeconds).Text(sessions.Value(session));
                _reply.Ok();
                break;
            case (Operation.ChangePage, 1):
                _request.Array(4).Text("SETEX"u8).Text(Key(session)).Text(LifeSeconds).Text(ChangedValue(session));
                _reply.Ok();
                break;
            case (Operation.RenewalPage, 1) or (Operation.LockedPage, 2):
                _request.Array(3).Text("EXPIRE"u8).Text(Key(session)).Text(LifeSeconds);
                _reply.Integer(1);
                break;
            case (Operation.LockedPage, 0):
                _member = Interlocked.Decrement(ref s_lastMember);
                _request.Array(6).Text("SET"u8).Text(LockKey()).Text(_member).Text("NX"u8).Text("PX"u8).Text(30_000);
                _reply.Ok();
                break;
            case (Operation.LockedPage, 3):
                _request.Array(5).Text("EVAL"u8).Text(Unlock).Text(1).Text(LockKey()).Text(_member);
                _reply.Integer(1);
                break;
            case (Operation.Fill, _):
                for (var next = session; next < Math.Min(session + batch, sessions.Count); next++)
                {
                    Set(next);
                }

                break;
            case (Operation.FillHashes, _):
                SpringFields(_request.Array(10).Text("HMSET"u8).Text(SpringKey(session)));
                _reply.Ok();
                RenewHash(session);
                break;
            case (Operation.HashPage, 0):
                _request.Array(2).Text("HGETALL"u8).Text(SpringKey(session));
                SpringFields(_reply.Array(8));
                _anyOrder = true;
                break;
            case (Operation.HashPage, 1):
                _request.Array(4).Text("HMSET"u8).Text(SpringKey(session)).Text("lastAccessedTime"u8).Text(NowMs);
                _reply.Ok();
                break;
            case (Operation.HashPage, 2):
                RenewHash(session);
                break;
            case (Operation.FillFields, _):
                SetFields(session, Math.Min(batch, sessions.Count - session));
                break;
            case (Operation.FieldChange, _):
                _request.Array(4).Text("HSET"u8).Text(sessions.Count).Text(Key(session)).Text(sessions.Value(-_prepared));
                _reply.Integer(0);
                break;
            case (Operation.FillMembers, _):
                AddMembers(session, Math.Min(batch, sessions.Count - session));
                break;
            case (Operation.MemberChange, _):
                _member = step == 0 ? Interlocked.Decrement(ref s_lastMember) : _member;
                _request.Array(3).Text(step == 0 ? "SADD"u8 : "SREM"u8).Text(SetName).Text(Key(_member));
                _reply.Integer(1);
                break;
        }
    }

    public bool TryCheck(ReadOnlySpan<byte> answer, out string? error)
    {
        var expected = _reply.Bytes;
        var complete = answer.Length >= expected.Length;
        var right = _anyOrder ? IsHash(answer, complete) : expected.StartsWith(answer) || IsChanged(answer);
        error = right ? null : $"a wrong reply that begins with '{FirstLine(answer)}'";
        return complete || !right;
    }

    private static string FirstLine(ReadOnlySpan<byte> answer) => Encoding.ASCII.GetString(answer).Split('\r')[0];

    /// <summary>Any client may have saved the session last, so its changed bytes are not compared.</summary>
    private bool IsChanged(ReadOnlySpan<byte> answer)
    {
        var expected = _reply.Bytes;
        var from = expected.Length - "\r\n".Length - sessions.ValueBytes + sessions.ChangedAt;
        var to = from + SessionSet.ChangedBytes;
        return operation == Operation.ChangePage
            && expected[0] == '$'
            && expected.StartsWith(answer[..Math.Min(from, answer.Length)])
            && (answer.Length <= to || expected[to..].StartsWith(answer[to..]));
    }

    private byte[] ChangedValue(int session)
    {
        sessions.Value(session).CopyTo(_changed);
        var number = Interlocked.Increment(ref s_changes) % 100_000_000;
        _ = number.TryFormat(_changed.AsSpan(sessions.ChangedAt), out _, "D8", CultureInfo.InvariantCulture);
        return _changed;
    }

    private bool IsHash(ReadOnlySpan<byte> answer, bool complete)
    {
        if (!complete)
        {
            return _reply.Bytes.StartsWith(answer[..Math.Min(answer.Length, "*8\r\n".Length)]);
        }

        return answer.Length == _reply.Bytes.Length && answer.IndexOf(sessions.Value(_session)) >= 0;
    }

    private void Set(int session)
    {
        _request.Array(5).Text("SET"u8).Text(Key(session)).Text(sessions.Value(session)).Text("EX"u8).Text(LifeSeconds);
        _reply.Ok();
    }

    /// <summary>The hash is named after the number of its fields.</summary>
    private void SetFields(int first, int count)
    {
        _request.Array(2 + (2 * count)).Text("HMSET"u8).Text(sessions.Count);
        for (var field = first; field < first + count; field++)
        {
            _request.Text(Key(field)).Text(sessions.Value(field));
        }

        _reply.Ok();
    }

    private void AddMembers(int first, int count)
    {
        _request.Array(2 + count).Text("SADD"u8).Text(SetName);
        for (var member = first; member < first + count; member++)
        {
            _request.Text(Key(member));
        }

        _reply.Integer(count);
    }

    private void RenewHash(int session)
    {
        _request.Array(3).Text("PEXPIREAT"u8).Text(SpringKey(session)).Text(NowMs + (LifeSeconds * 1000L));
        _reply.Integer(1);
    }

    private void SpringFields(RespBuffer buffer)
    {
        buffer.Text("creationTime"u8).Text(NowMs);
        buffer.Text("lastAccessedTime"u8).Text(NowMs);
        buffer.Text("maxInactiveInterval"u8).Text(LifeSeconds);
        buffer.Text("sessionAttr:user"u8).Text(sessions.Value(_session));
    }

    /// <summary>Holdfast takes a key for a session of Spring only if its id is a GUID.</summary>
    private byte[] SpringKey(int session)
    {
        new Guid(Key(session).AsSpan(sessions.Prefix.Length, 16)).TryFormat(_springKey.AsSpan(^GuidLength), out _);
        return _springKey;
    }

    private byte[] LockKey()
    {
        Key(_member).CopyTo(_lockKey, 0);
        return _lockKey;
    }

    private byte[] Key(int session)
    {
        sessions.WriteKey(session, _key.AsSpan(sessions.Prefix.Length));
        return _key;
    }
}
