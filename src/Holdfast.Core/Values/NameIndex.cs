namespace Holdfast.Values;

/// <summary>Finds the number by which a collection refers to a field or member. It holds only these numbers.</summary>
internal sealed class NameIndex
{
    /// <summary>So many searches cost less than an index.</summary>
    public const int SearchesWithout = 32;

    private const int BytesPerName = 16;

    private readonly HashSet<int> _numbers;

    /// <param name="nameOf">It must work for each number until that is removed.</param>
    public NameIndex(IEnumerable<int> numbers, int count, Func<int, ReadOnlyMemory<byte>> nameOf, IMemoryMeter meter)
    {
        meter.Hold((long)count * BytesPerName);
        _numbers = new(count, new ByName(nameOf));
        _numbers.UnionWith(numbers);
    }

    public int? Find(ReadOnlySpan<byte> name) =>
        _numbers.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out var found) ? found : null;

    public void Add(int number) => _numbers.Add(number);

    public void Remove(int number) => _numbers.Remove(number);

    private sealed class ByName(Func<int, ReadOnlyMemory<byte>> nameOf)
        : IEqualityComparer<int>,
            IAlternateEqualityComparer<ReadOnlySpan<byte>, int>
    {
        public bool Equals(int x, int y) => x == y;

        public bool Equals(ReadOnlySpan<byte> alternate, int other) => alternate.SequenceEqual(nameOf(other).Span);

        public int GetHashCode(int obj) => GetHashCode(nameOf(obj).Span);

        /// <summary>Clients cannot predict it, because .NET seeds it at random.</summary>
        public int GetHashCode(ReadOnlySpan<byte> alternate)
        {
            HashCode hash = default;
            hash.AddBytes(alternate);
            return hash.ToHashCode();
        }

        public int Create(ReadOnlySpan<byte> alternate) => throw new NotSupportedException("Names are added by their numbers.");
    }
}
