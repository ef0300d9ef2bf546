using System.Globalization;

namespace Holdfast.Testing;

/// <summary>The size and the seed of this test run, as <c>./test</c> sets them.</summary>
internal static class TestRun
{
    /// <summary>The name of the trait that keeps a test out of plain <c>./test</c>.</summary>
    public const string Trait = "Run";

    /// <summary>The value for tests that <c>./test --ci</c> and <c>./test --long</c> run.</summary>
    public const string Ci = "ci";

    /// <summary>The value for tests that only <c>./test --long</c> runs.</summary>
    public const string Long = "long";

    /// <summary>The name of the trait for tests that need more than <c>tests/install</c> can install.</summary>
    public const string Needs = "Needs";

    /// <summary>The value for tests that <c>./test</c> runs only if HOLDFAST_TEST_CASSANDRA names a cluster.</summary>
    public const string RealCluster = "real-cluster";

    /// <summary>The value for tests that only <c>tests/real-cassandra</c> runs.</summary>
    public const string RealNodes = "real-nodes";

    /// <summary>Whether <c>./test --long</c> or <c>./test --soak</c> runs: all tests, with more seeds and rounds.</summary>
    public static bool IsLong { get; } = Environment.GetEnvironmentVariable("HOLDFAST_TEST_LONG") == "1";

    /// <summary>Whether <c>./test --soak</c> runs: a long run without a time budget.</summary>
    public static bool IsSoak { get; } = Environment.GetEnvironmentVariable("HOLDFAST_TEST_SOAK") == "1";

    /// <summary>Whether CI runs the tests. There, a missing program fails a test instead of skipping it.</summary>
    public static bool IsCi { get; } = Environment.GetEnvironmentVariable("CI") == "true";

    /// <summary>The seed of everything random: fixed in <c>./test</c>, drawn by <c>./test --long</c>.</summary>
    public static int Seed { get; } =
        int.TryParse(Environment.GetEnvironmentVariable("HOLDFAST_TEST_SEED"), CultureInfo.InvariantCulture, out int seed) ? seed : 1;

    /// <summary>How to repeat this run, for the message of a failure.</summary>
    public static string Replay => $"HOLDFAST_TEST_SEED={Seed} repeats it";

    /// <summary>A number of seeds, rounds or inputs.</summary>
    public static int Count(int usual, int whenLong, int? whenSoak = null) => IsSoak ? whenSoak ?? whenLong : IsLong ? whenLong : usual;
}
