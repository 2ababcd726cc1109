using System.Reflection;
using Masterplan.Activities.Authoring;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Host.Tests.Surface;

/// <summary>The members that users' own activities may call. Their assemblies stay loadable as long as each signature stays.</summary>
internal static class SdkSurface
{
    private const BindingFlags Declared =
        BindingFlags.DeclaredOnly | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    private static readonly (Type Type, string Members)[] Chosen =
    [
        (typeof(ClusterActivity), ".ctor AttemptAsync"),
        (typeof(NodeActivity), ".ctor AttemptAsync"),
        (typeof(ClusterScope), "get_Cluster get_Run get_CancellationToken get_Clock"),
        (typeof(Progress), "get_Done get_Skipped"),
        (typeof(ActivityAttribute), ".ctor set_DisplayName"),
        (typeof(InputAttribute), ".ctor set_DisplayName set_Description set_DefaultValue"),
        (typeof(OutputAttribute), ".ctor set_DisplayName set_Description"),
        (typeof(Input<>), ".ctor"),
    ];

    public static IEnumerable<string> Lines()
    {
        var ofAuthors =
            from type in typeof(Impact).Assembly.GetExportedTypes()
            where type.Namespace == typeof(Impact).Namespace && !type.IsNested
            from method in type.GetMethods(Declared)
            where method.IsPublic && (type.IsAbstract || !IsOfRecord(method.Name))
            select (MethodBase)method;
        var ofBases =
            from chosen in Chosen
            from method in chosen.Type.GetMembers(Declared).OfType<MethodBase>()
            where chosen.Members.Split(' ').Contains(method.Name) && (method.IsPublic || method.IsFamily) && !method.IsFinal
            select method;
        return ofAuthors.Concat(ofBases).Select(method => $"sdk {method.DeclaringType!.FullName}: {method}");
    }

    private static bool IsOfRecord(string method) =>
        method is "<Clone>$" or "Deconstruct" or "Equals" or "GetHashCode" or "ToString" || method.StartsWith("op_") || method.StartsWith("set_");
}
