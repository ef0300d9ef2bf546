namespace Holdfast.Health;

/// <summary>The step at which a canary failed.</summary>
internal enum CanaryStep
{
    /// <summary>It succeeded.</summary>
    None,
    Write,
    Read,
    Compare,
    Delete,
}
