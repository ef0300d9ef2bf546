namespace Holdfast.Values;

/// <summary>Reads the operands of a <see cref="Combination"/>. A small set against a large one costs only as much as the small one.</summary>
public static class Operands
{
    /// <summary>About what a member of the result takes while it is built, and then stored or sent.</summary>
    private const int ResultBytesPerMember = 128;

    private const int UnitedBytesPerMember = 192;
    private const int LargeOperandBytes = 8 * 1024 * 1024;

    /// <param name="operands">At least one set or sorted set.</param>
    public static async ValueTask<ScoreSource[]> ReadAsync(
        List<ICollectionValue> operands,
        Combination combination,
        IMemoryMeter meter
    )
    {
        if (combination == Combination.Union)
        {
            meter.DemandRoom(operands.Distinct().Sum(BytesInUnion));
        }

        // The result has no member that the leading operand lacks, unless it is a union.
        var leader = combination == Combination.Intersection ? operands.MinBy(operand => operand.Count)! : operands[0];
        var led = await ScoreSource.ReadAsync(leader, candidates: null, ResultBytesPerMember);
        var sources = new ScoreSource[operands.Count];
        foreach (var (index, operand) in operands.Index())
        {
            sources[index] =
                operand == leader
                    ? led
                    : await ScoreSource.ReadAsync(operand, combination == Combination.Union ? null : led, spareBytes: 0);
        }

        return sources;
    }

    /// <summary>Assumes that large operands share no member, so that a refusal comes before the work. Smaller operands get their try.</summary>
    private static long BytesInUnion(ICollectionValue operand) =>
        ((EntryValue)operand).TotalSize is > LargeOperandBytes and var bytes
            ? bytes + ((long)operand.Count * UnitedBytesPerMember)
            : 0;
}
