using Lua.Runtime;

namespace Holdfast.Protocols.Scripting;

/// <summary>A place in a script.</summary>
internal sealed record SourceLine(string Chunk, int Line)
{
    /// <summary>What Lua puts before the text of an error.</summary>
    public string Prefix => $"{Chunk.TrimStart('@')}:{Line}: ";

    /// <summary>Returns null if that caller is a library function.</summary>
    /// <param name="level">1 for the caller of the last frame.</param>
    public static SourceLine? Of(ReadOnlySpan<CallStackFrame> frames, int level)
    {
        if (level < 1 || level >= frames.Length || frames[^(level + 1)].Function is not LuaClosure { Proto: var caller })
        {
            return null;
        }

        var instruction = Math.Clamp(frames[^level].CallerInstructionIndex, 0, caller.LineInfo.Length - 1);
        return new(caller.ChunkName, caller.LineInfo[instruction]);
    }
}
