namespace Holdfast.Engines.Cassandra.Cql;

internal static class TimeSpanLimits
{
    extension(TimeSpan)
    {
        public static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;

        public static TimeSpan Max(TimeSpan a, TimeSpan b) => a > b ? a : b;
    }
}
