using System.Buffers.Text;

namespace Holdfast.Redis.Protocol;

/// <summary>
/// Reads the commands of a Redis client (https://redis.io/docs/latest/develop/reference/protocol-spec/). A command is an array of strings.
/// The inline form, a line of text, is malformed here: otherwise a web page could send commands in the lines of an HTTP request.
/// </summary>
/// <remarks>The reader remembers how far it got in an incomplete command, so it looks at each byte once.</remarks>
/// <param name="maxArgumentBytes">Commands with a longer argument are skipped and not buffered.</param>
internal sealed class RespReader(long maxArgumentBytes)
{
    public const int MaxArguments = 64;

    /// <summary>A marker, nine digits, CR and LF.</summary>
    private const int MaxHeaderBytes = 12;

    private readonly List<Range> _arguments = [];
    private int _argumentsLeft;

    /// <summary>The bytes of the incomplete command that were read.</summary>
    private int _position;

    /// <summary>The result of the command that is being skipped.</summary>
    private RespResult? _skipping;
    private long _bytesToSkip;

    /// <summary>Reads one command.</summary>
    /// <param name="input">Afterwards it starts with the first byte that is still needed. Pass these bytes again with those that follow.</param>
    /// <param name="arguments">Slices of the input.</param>
    public RespResult Read(ref ReadOnlyMemory<byte> input, out Arguments arguments)
    {
        arguments = default;
        if (_skipping is not null)
        {
            return Skip(ref input);
        }

        var bytes = input.Span;
        if (_position == 0)
        {
            var result = ReadLength(bytes, (byte)'*', ref _position, out _argumentsLeft);
            if (result != RespResult.Command)
            {
                return result;
            }

            if (_argumentsLeft is 0 or > MaxArguments)
            {
                return RespResult.Malformed;
            }
        }

        for (; _argumentsLeft > 0; _argumentsLeft--)
        {
            var start = _position;
            var result = ReadLength(bytes, (byte)'$', ref start, out var length);
            if (result != RespResult.Command)
            {
                return result;
            }

            if (length > maxArgumentBytes)
            {
                return BeginSkipping(ref input, RespResult.TooLarge);
            }

            if (bytes.Length - start < length + 2)
            {
                return RespResult.Incomplete;
            }

            if (!bytes[(start + length)..].StartsWith("\r\n"u8))
            {
                return RespResult.Malformed;
            }

            _arguments.Add(start..(start + length));
            _position = start + length + 2;
        }

        var slices = new ReadOnlyMemory<byte>[_arguments.Count];
        for (var index = 0; index < slices.Length; index++)
        {
            slices[index] = input[_arguments[index]];
        }

        arguments = new Arguments(slices);
        ForgetCommand(ref input);
        return RespResult.Command;
    }

    /// <summary>Skips the incomplete command that the input starts with. It ends as <see cref="RespResult.Dropped"/>.</summary>
    public RespResult Drop(ref ReadOnlyMemory<byte> input) => BeginSkipping(ref input, RespResult.Dropped);

    /// <summary>Reads a line such as <c>*3</c> or <c>$1024</c>, and moves the position behind it.</summary>
    private static RespResult ReadLength(ReadOnlySpan<byte> bytes, byte marker, ref int position, out int length)
    {
        length = 0;
        var header = bytes.Slice(position, Math.Min(bytes.Length - position, MaxHeaderBytes));
        if (!header.IsEmpty && header[0] != marker)
        {
            return RespResult.Malformed;
        }

        var end = header.IndexOf((byte)'\n');
        if (end < 0)
        {
            return header.Length == MaxHeaderBytes ? RespResult.Malformed : RespResult.Incomplete;
        }

        if (end < 3 || header[end - 1] != '\r' || header[1..(end - 1)].ContainsAnyExceptInRange((byte)'0', (byte)'9'))
        {
            return RespResult.Malformed;
        }

        position += end + 1;
        return Utf8Parser.TryParse(header[1..], out length, out _) ? RespResult.Command : RespResult.Malformed;
    }

    private void ForgetCommand(ref ReadOnlyMemory<byte> input)
    {
        input = input[_position..];
        _position = 0;
        _arguments.Clear();
    }

    private RespResult BeginSkipping(ref ReadOnlyMemory<byte> input, RespResult result)
    {
        ForgetCommand(ref input);
        _skipping = result;
        return Skip(ref input);
    }

    private RespResult Skip(ref ReadOnlyMemory<byte> input)
    {
        while (true)
        {
            var skipped = (int)Math.Min(_bytesToSkip, input.Length);
            input = input[skipped..];
            _bytesToSkip -= skipped;
            if (_bytesToSkip > 0)
            {
                return RespResult.Incomplete;
            }

            if (_argumentsLeft == 0)
            {
                var ending = _skipping!.Value;
                _skipping = null;
                return ending;
            }

            var header = 0;
            var result = ReadLength(input.Span, (byte)'$', ref header, out var length);
            if (result != RespResult.Command)
            {
                return result;
            }

            _argumentsLeft--;
            _bytesToSkip = header + length + 2L;
        }
    }
}
