using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>The library <c>cjson</c> with its default settings. It passes bytes that are not UTF-8, which System.Text.Json refuses.</summary>
internal static class JsonLibrary
{
    public const int MostDepth = 1000;

    public static LuaValue Null { get; } = LuaValue.FromObject(new object());

    public static LuaTable Create() =>
        new Library("cjson.")
            .With("null", Null)
            .With("encode", call => call.Return(new JsonEncoder(WithOneArgument(call)).Encode(call[0])))
            .With("decode", call => call.Return(new JsonDecoder(WithOneArgument(call), call.Text(0)).Decode()))
            .With("encode_keep_buffer", call => call.Return(call.Count == 0 || call[0].ToBoolean())) // changes no result
            .Without("new", "decode_invalid_numbers", "decode_max_depth", "encode_invalid_numbers")
            .Without("encode_max_depth", "encode_number_precision", "encode_sparse_array")
            .Seal();

    private static Invocation WithOneArgument(Invocation call) =>
        call.Count == 1 ? call : throw call.BadArgument(0, "expected 1 argument");
}
