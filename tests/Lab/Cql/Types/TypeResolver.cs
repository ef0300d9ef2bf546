using Holdfast.Lab.Cql.Syntax;
using Holdfast.Lab.Protocol.Types;

namespace Holdfast.Lab.Cql.Types;

/// <summary>Types as they are written become types.</summary>
internal static class TypeResolver
{
    public static CqlType Resolve(TypeSyntax syntax)
    {
        switch (syntax.Name)
        {
            case "frozen" when syntax.Arguments.Count == 1:
                return Freeze(Resolve(syntax.Arguments[0]));
            case "list" when syntax.Arguments.Count == 1:
                return CqlType.ListOf(Resolve(syntax.Arguments[0]));
            case "set" when syntax.Arguments.Count == 1:
                return CqlType.SetOf(Resolve(syntax.Arguments[0]));
            case "map" when syntax.Arguments.Count == 2:
                return CqlType.MapOf(Resolve(syntax.Arguments[0]), Resolve(syntax.Arguments[1]));
            default:
                return syntax.Arguments.Count == 0 && Enum.TryParse(syntax.Name, ignoreCase: true, out NativeKind kind)
                    ? new NativeType(kind)
                    : throw CqlException.Invalid($"The type {syntax.Name} is not part of the lab");
        }
    }

    private static CqlType Freeze(CqlType type) => type switch
    {
        ListType list => new ListType(Freeze(list.Element), Frozen: true),
        SetType set => new SetType(Freeze(set.Element), Frozen: true),
        MapType map => new MapType(Freeze(map.Key), Freeze(map.Value), Frozen: true),
        _ => type,
    };
}
