namespace Holdfast.Engines.Features;

/// <summary>The engine can do work of its stop during the drain. After the drain, clients would wait for that work.</summary>
internal interface IStopPreparation
{
    /// <summary>Returns at once. The store goes on serving.</summary>
    /// <param name="drain">The time until the stop.</param>
    void PrepareToStop(TimeSpan drain);
}
