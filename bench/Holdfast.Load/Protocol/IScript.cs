namespace Holdfast.Load.Protocol;

/// <summary>What one connection sends for a session, and which answers are right.</summary>
internal interface IScript
{
    /// <summary>The round trips that count as one request.</summary>
    int Steps { get; }

    /// <summary>The bytes of the step that was prepared last.</summary>
    ReadOnlySpan<byte> Request { get; }

    void Prepare(int session, int step);

    /// <summary>Returns false for an incomplete answer. For a correct answer, <paramref name="error"/> is null.</summary>
    bool TryCheck(ReadOnlySpan<byte> answer, out string? error);
}
