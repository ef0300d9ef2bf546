using Holdfast.Acceptance;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer(typeof(SlowestFirst))]

namespace Holdfast.Acceptance;

/// <summary>Starts the slowest classes first. If one of them started last, it would run alone for minutes.</summary>
public sealed class SlowestFirst : ITestCollectionOrderer
{
    private static readonly string[] s_slowest =
    [
        nameof(FirstSteps.PackageTests),
        nameof(MediaWiki.BlindCoordinatorTests),
        nameof(GameDay.ShortDayTests),
        nameof(Postgres.FailoverTests),
        nameof(History.HistoryTests),
        nameof(Crash.FullDiskTests),
        Tool.PackedClone.Collection,
    ];

    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection =>
        [.. testCollections.OrderByDescending(collection => s_slowest.Any(collection.TestCollectionDisplayName.Contains))];
}
