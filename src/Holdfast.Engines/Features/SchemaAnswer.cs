namespace Holdfast.Engines.Features;

/// <param name="Text">For the operator: what is there now, or what went wrong.</param>
public sealed record SchemaAnswer(bool IsReady, string Text);
