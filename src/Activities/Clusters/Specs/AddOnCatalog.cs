using System.Reflection;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>
/// What the rules of a spec need to know about an add-on. The records are in the folder AddOns.
/// </summary>
internal interface IAddOn
{
    AddOnPlacement Placement { get; }

    /// <summary>The paths of the spec's fields that name its images.</summary>
    IReadOnlyList<string> Images { get; }

    bool IsWanted(ClusterSpec spec);
}

/// <summary>The node without which an add-on's pods never start.</summary>
internal enum AddOnPlacement
{
    UntaintedWorker,
    UntaintedNode,
    AnyNode,
}

/// <summary>Registers an add-on from its own file. Loading every type of the assembly instead would slow down each command.</summary>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
internal sealed class AddOnAttribute(Type type) : Attribute
{
    public Type Type => type;
}

internal static class AddOnCatalog
{
    /// <summary>Ordered by name.</summary>
    public static IReadOnlyList<IAddOn> All { get; } =
    [
        .. typeof(AddOnCatalog).Assembly.GetCustomAttributes<AddOnAttribute>()
            .OrderBy(addOn => addOn.Type.Name, StringComparer.OrdinalIgnoreCase)
            .Select(addOn => (IAddOn)Activator.CreateInstance(addOn.Type)!),
    ];
}
