namespace Holdfast.Load.Protocol;

/// <summary>One HTTP request for a session.</summary>
internal sealed class HttpScript(RequestTemplate template, SessionSet sessions) : IScript
{
    private readonly byte[] _request = [.. template.Bytes];
    private int _session;

    public int Steps => 1;

    public ReadOnlySpan<byte> Request => _request;

    public void Prepare(int session, int step)
    {
        _session = session;
        sessions.WriteKey(session, _request.AsSpan(template.KeyOffset));
        if (template.BodyLength > 0)
        {
            sessions.Value(session).CopyTo(_request.AsSpan(template.BodyOffset));
        }
    }

    public bool TryCheck(ReadOnlySpan<byte> answer, out string? error)
    {
        var complete = ResponseHead.TryParse(answer, out var head) && (head.Status == 0 || answer.Length >= head.Total);
        error = complete ? Fault(head, answer) : null;
        return complete;
    }

    private string? Fault(in ResponseHead head, ReadOnlySpan<byte> answer)
    {
        if (head.Status != template.Status)
        {
            return $"status {head.Status}, not {template.Status}";
        }

        if (answer.Length != head.Total)
        {
            return "bytes behind the answer";
        }

        if (template.Length >= 0 && head.BodyLength != template.Length)
        {
            return $"a body of {head.BodyLength} bytes, not {template.Length}";
        }

        return template.ChecksBody && !answer[head.HeadLength..].SequenceEqual(sessions.Value(_session))
            ? "another value than was stored"
            : null;
    }
}
