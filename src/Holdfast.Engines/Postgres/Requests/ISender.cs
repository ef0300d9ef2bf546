namespace Holdfast.Engines.Postgres.Requests;

/// <summary>One connection behind a <see cref="Gatherer{TRequest, TResult}"/>.</summary>
internal interface ISender<TRequest>
{
    /// <summary>Completes all requests of the batch. A failure is their result, never an exception.</summary>
    Task SendAsync(List<TRequest> batch);
}
