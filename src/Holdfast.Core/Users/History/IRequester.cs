namespace Holdfast.Users.History;

/// <summary>The client of a request, as the history names it.</summary>
internal interface IRequester
{
    /// <summary>From <see cref="Origins"/>. It has nothing that a client can choose freely.</summary>
    string Origin { get; }
}
