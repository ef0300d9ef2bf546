using Holdfast.Acceptance.GameDay.Stores;

namespace Holdfast.Acceptance.GameDay.Machines;

/// <summary>A store on the machines of a <see cref="Rack"/>, which fails over by itself.</summary>
internal interface IRackStore : IStore
{
    Rack Rack { get; }

    /// <summary>From the least important machine to the primary. In this order, each one fails in another role.</summary>
    Task<string[]> RankAsync();

    Task RebootAsync(string machine);

    /// <summary>It only watches.</summary>
    Task UntilHealthyAsync();
}
