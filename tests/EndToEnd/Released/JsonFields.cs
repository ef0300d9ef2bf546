using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Holdfast.Acceptance.Released;

/// <summary>
/// The fields of all JSON that an assembly serializes, as lines such as <c>StatusView.instance.address</c>. That covers the admin
/// endpoints, <c>--json</c> and stored documents, also the fields that only an incident fills.
/// </summary>
internal static class JsonFields
{
    public static IEnumerable<string> Of(Assembly assembly) =>
        from type in assembly.GetTypes()
        where type.IsSubclassOf(typeof(JsonSerializerContext))
        let context = (JsonSerializerContext)type.GetProperty("Default")!.GetValue(null)!
        from attribute in type.GetCustomAttributesData()
        where attribute.AttributeType == typeof(JsonSerializableAttribute)
        let document = context.GetTypeInfo((Type)attribute.ConstructorArguments[0].Value!)!
        from line in Below((document.ElementType ?? document.Type).Name, document.Type, context)
        select line;

    private static IEnumerable<string> Below(string path, Type type, JsonSerializerContext context)
    {
        JsonTypeInfo info = context.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type)!;
        if (info.Type.IsEnum)
        {
            return Enum.GetValues(info.Type).Cast<object>().Select(value => $"{path} = {JsonSerializer.Serialize(value, info)}");
        }

        if (info.ElementType is { } element)
        {
            return Below($"{path}[]", element, context);
        }

        return info
            .Properties.Where(field => field.Get is not null)
            .SelectMany(field => Below($"{path}.{field.Name}", field.PropertyType, context).Prepend($"{path}.{field.Name}"));
    }
}
