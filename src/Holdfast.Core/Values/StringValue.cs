using Holdfast.Storage;

namespace Holdfast.Values;

/// <summary>A string of Redis: any bytes. One in the form of <see cref="DistributedCacheText"/> is also a hash.</summary>
public sealed class StringValue(ReadOnlyMemory<byte> bytes, IMemoryMeter meter) : PackedValue
{
    private ReadOnlyMemory<byte> _bytes = bytes;

    /// <summary>From the first edit on, <see cref="_bytes"/> are its start, and the rest of it is zero.</summary>
    private byte[]? _buffer;

    /// <summary>So many bytes of the buffer were returned, and must not change.</summary>
    private int _returned;

    public override EntryKind Kind => EntryKind.Bytes;

    public override long Size => Length;

    public override string TypeName => DistributedCacheText.Unpack(_bytes) is null ? "string" : HashValue.Name;

    public int Length => _bytes.Length;

    public ReadOnlyMemory<byte> Bytes
    {
        get
        {
            _returned = Length;
            return _bytes;
        }
    }

    public override ReadOnlyMemory<byte> Encode() => Bytes;

    public override PackedValue Copy() => new StringValue(Bytes, meter);

    public override TValue? As<TValue>()
        where TValue : class =>
        typeof(TValue) == typeof(HashValue) && DistributedCacheText.Unpack(Bytes) is { } fields
            ? HashValue.Of(fields, meter) as TValue
            : this as TValue;

    /// <summary>A part of an edited string is copied, so that the next edit need not copy the whole.</summary>
    public ReadOnlyMemory<byte> Slice(int start, int length) =>
        _buffer is null ? _bytes.Slice(start, length) : _bytes.Slice(start, length).ToArray();

    /// <summary>A gap before the part is filled with zeros.</summary>
    public void Overwrite(int offset, ReadOnlySpan<byte> part)
    {
        var length = Math.Max(Length, offset + part.Length);
        if (_buffer is null || length > _buffer.Length || offset < _returned)
        {
            // Most strings get one edit. Only a second one leaves room for more.
            var capacity = _buffer is null ? length : (int)Math.Min(length * 3L / 2, Array.MaxLength);
            meter.Hold(_buffer is null ? 0 : capacity);
            (_buffer, _returned) = (new byte[capacity], 0);
            _bytes.CopyTo(_buffer);
        }

        part.CopyTo(_buffer.AsSpan(offset));
        _bytes = _buffer.AsMemory(0, length);
    }
}
