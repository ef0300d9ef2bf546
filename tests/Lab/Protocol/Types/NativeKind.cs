namespace Holdfast.Lab.Protocol.Types;

/// <summary>The types without parameters, under their numbers in the protocol (native_protocol_v4.spec, 4.2.5.2).</summary>
internal enum NativeKind : ushort
{
    Bigint = 0x0002,
    Blob = 0x0003,
    Boolean = 0x0004,
    Double = 0x0007,
    Int = 0x0009,
    Uuid = 0x000C,
    Text = 0x000D,
    Timeuuid = 0x000F,
    Inet = 0x0010,
}
