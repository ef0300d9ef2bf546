using System.Reflection;

namespace Holdfast.Acceptance.Released;

/// <summary>What other assemblies can use of an assembly. Properties and events appear as their accessor methods.</summary>
internal static class PublicMembers
{
    private const BindingFlags All = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    // Every record has these. The line for IEquatable stands for them.
    private static readonly string[] s_ofRecords =
    [
        "<Clone>$",
        "Equals",
        "GetHashCode",
        "PrintMembers",
        "ToString",
        "get_EqualityContract",
    ];

    public static IEnumerable<string> Of(Assembly assembly) => assembly.GetExportedTypes().SelectMany(Of);

    private static IEnumerable<string> Of(Type type)
    {
        yield return $"{type}";
        foreach (Type implemented in type.GetInterfaces().Where(_ => !type.IsEnum))
        {
            yield return $"{type} implements {implemented}";
        }

        foreach (MemberInfo member in type.GetMembers(All))
        {
            // A compiled call finds its method in a base class too, also in one of another project.
            bool isOurs = member
                .DeclaringType!.Assembly.GetName()
                .Name!.StartsWith("Holdfast", StringComparison.OrdinalIgnoreCase);
            if (isOurs && IsVisible(member) && !s_ofRecords.Contains(member.Name))
            {
                yield return $"{type}: {member}";
            }
        }
    }

    private static bool IsVisible(MemberInfo member) =>
        member switch
        {
            MethodBase method => method.IsPublic || method.IsFamily || method.IsFamilyOrAssembly,
            FieldInfo field => !field.IsSpecialName && (field.IsPublic || field.IsFamily || field.IsFamilyOrAssembly),
            _ => false,
        };
}
