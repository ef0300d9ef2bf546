using Holdfast.Options;
using Holdfast.Storage;

namespace Holdfast.Move.Out;

/// <summary>What the parts of a move need of their instance.</summary>
/// <param name="Store">The store itself, without a route.</param>
/// <param name="ReadInstances">The listed instances with this one first, or none if the store is not shared.</param>
internal sealed record MoveContext(
    MoveOptions Options,
    Intake Intake,
    IEntryStore Store,
    MoveRecord Record,
    Func<IReadOnlyList<(string Id, string Name)>> ReadInstances,
    TimeProvider Time,
    ILogger Logger
);
