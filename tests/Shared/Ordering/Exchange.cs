namespace Holdfast.Testing.Ordering;

/// <summary>A request and its reply, as their client has seen them.</summary>
internal sealed record Exchange(int Client, Request Request, TimeSpan SentAt)
{
    public TimeSpan AnsweredAt { get; set; } = TimeSpan.MaxValue;

    /// <summary>Null if the request may have taken effect or not.</summary>
    public string? Reply { get; set; }

    /// <summary>Whether the client's proxy has repeated any command while this request was under way.</summary>
    public bool MayBeRepeated { get; set; }

    /// <summary>Whether its store may have had no receipts. The proxy then also repeats a DEL.</summary>
    public bool MayLackReceipt { get; init; }

    public bool MayHaveRunTwice =>
        MayBeRepeated && (Request.IsRepeatable || (MayLackReceipt && Request is { Form: Form.Command, Commands: [["DEL", ..]] }));

    public bool IsRefused => Reply is ['-', ..];

    /// <summary>False after an error, and for a script whose condition has failed.</summary>
    public bool HasRunWhole => Reply is not null && !IsRefused && (Request.Form, Reply) != (Form.Script, ":0");

    public override string ToString() =>
        $"client {Client}, {SentAt.TotalMilliseconds:F1} to {AnsweredAt.TotalMilliseconds:F1} ms: {Request} -> {Reply ?? "unknown"}"
        + (MayBeRepeated ? " (perhaps repeated)" : "");
}
