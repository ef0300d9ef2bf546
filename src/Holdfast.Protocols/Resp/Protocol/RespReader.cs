using System.Text;
using Holdfast.Limiting;
using Holdfast.Values;

namespace Holdfast.Protocols.Resp.Protocol;

/// <summary>
/// Reads the commands of a Redis client (https://redis.io/docs/latest/develop/reference/protocol-spec/). A command is an array of strings, or
/// an <see cref="InlineCommand"/>.
/// </summary>
/// <remarks>The reader remembers how far it got in an incomplete command, so it looks at each byte once.</remarks>
/// <param name="maxArgumentBytes">Commands with a longer argument are skipped and not buffered.</param>
internal sealed class RespReader(long maxArgumentBytes)
{
    public const int MaxArguments = 1024 * 1024;

    /// <summary>As in Redis. A longer string is no mistake of an application any more, so it is not even skipped.</summary>
    public const int MaxStringBytes = 512 * 1024 * 1024;

    /// <summary>A marker, a number of 64 bits, CR and LF.</summary>
    private const int MaxHeaderBytes = 23;

    private const string OnlyRedis = "this port is for Redis clients";

    private readonly List<Range> _arguments = [];
    private int _argumentsLeft;

    /// <summary>The bytes of the incomplete command that were read.</summary>
    private int _position;

    /// <summary>The result of the command that is being skipped.</summary>
    private RespResult? _skipping;
    private long _bytesToSkip;

    /// <summary>A proxy changes it to that of its instances.</summary>
    public long MaxArgumentBytes { get; set; } = maxArgumentBytes;

    /// <summary>Why the input is malformed. It has nothing of the input but a marker.</summary>
    public string Problem { get; private set; } = "";

    /// <summary>Null unless the malformed input is one of the <see cref="ForeignProtocols"/>.</summary>
    public Refusal? ForeignProtocol { get; private set; }

    /// <summary>The memory that the incomplete command takes besides its bytes.</summary>
    public long OverheadBytes => (long)_arguments.Count * Arguments.OverheadBytes;

    /// <summary>The memory that the last skipped command would have taken.</summary>
    public long SkippedBytes { get; private set; }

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
            if (bytes is [not (byte)'*', ..])
            {
                return ReadInline(ref input, out arguments);
            }

            var result = ReadLength(bytes, (byte)'*', ref _position, out _argumentsLeft);
            if (result != RespResult.Command)
            {
                return result;
            }

            if (_argumentsLeft == 0)
            {
                ForgetCommand(ref input);
                return RespResult.Empty;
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

            if (length > MaxArgumentBytes)
            {
                return BeginSkipping(ref input, RespResult.TooLarge);
            }

            if (bytes.Length - start < length + 2)
            {
                return RespResult.Incomplete;
            }

            if (!bytes[(start + length)..].StartsWith("\r\n"u8))
            {
                return Malformed("expected a line end after a string");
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
    /// <remarks>Without a complete first line there is little to drop, and nothing tells where the command ends. That input stays.</remarks>
    public RespResult Drop(ref ReadOnlyMemory<byte> input) =>
        _position == 0 ? RespResult.Incomplete : BeginSkipping(ref input, RespResult.Dropped);

    private RespResult ReadInline(ref ReadOnlyMemory<byte> input, out Arguments arguments)
    {
        arguments = default;
        var start = input.Span[..Math.Min(input.Length, InlineCommand.MaxBytes)];
        if ((ForeignProtocol = ForeignProtocols.FindBinary(start)) is not null)
        {
            return Malformed(OnlyRedis);
        }

        var end = start.IndexOf((byte)'\n');
        if (end < 0)
        {
            return input.Length >= InlineCommand.MaxBytes ? Malformed("too big inline request") : RespResult.Incomplete;
        }

        if (InlineCommand.Split(input.Span[..end]) is not { } words)
        {
            return Malformed("unbalanced quotes in request");
        }

        if (InlineCommand.IsHttp(words))
        {
            var headers = Encoding.Latin1.GetString(start).Split('\n');
            ForeignProtocol = headers.Select(ForeignProtocols.FindHttp).FirstOrDefault(found => found is not null);
            return Malformed($"{OnlyRedis}, not for HTTP");
        }

        if ((ForeignProtocol = ForeignProtocols.FindText(words)) is not null)
        {
            return Malformed(OnlyRedis);
        }

        input = input[(end + 1)..];
        arguments = new Arguments([.. words]);
        return words.Count == 0 ? RespResult.Empty : RespResult.Command;
    }

    /// <summary>Reads a line such as <c>*3</c> or <c>$1024</c>, and moves the position behind it.</summary>
    private RespResult ReadLength(ReadOnlySpan<byte> bytes, byte marker, ref int position, out int length)
    {
        length = 0;
        var header = bytes.Slice(position, Math.Min(bytes.Length - position, MaxHeaderBytes));
        if (!header.IsEmpty && header[0] != marker)
        {
            return Malformed($"expected '{(char)marker}', got '{(char)header[0]}'");
        }

        var end = header.IndexOf((byte)'\n');
        if (end < 0 && header.Length < MaxHeaderBytes)
        {
            return RespResult.Incomplete;
        }

        var number = end > 1 && header[end - 1] == '\r' ? Integers.Parse(header[1..(end - 1)]) : null;
        if (marker == '*' ? number is not <= MaxArguments : number is not (>= 0 and <= MaxStringBytes))
        {
            return Malformed(marker == '*' ? "invalid multibulk length" : "invalid bulk length");
        }

        position += end + 1;
        length = (int)Math.Max(number!.Value, 0);
        return RespResult.Command;
    }

    private RespResult Malformed(string problem)
    {
        Problem = problem;
        return RespResult.Malformed;
    }

    private void ForgetCommand(ref ReadOnlyMemory<byte> input)
    {
        input = input[_position..];
        _position = 0;
        _arguments.Clear();
        _arguments.Capacity = Math.Min(_arguments.Capacity, 64);
    }

    private RespResult BeginSkipping(ref ReadOnlyMemory<byte> input, RespResult result)
    {
        SkippedBytes = _position + OverheadBytes;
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
            SkippedBytes += _bytesToSkip + Arguments.OverheadBytes;
        }
    }
}
