using System.Collections;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>An item of a list in a spec, such as a firewall rule. The list counts as one field, and has the rules for a change.</summary>
internal abstract record SpecItem
{
    /// <summary>Names the item in the list of changes.</summary>
    public abstract string Identity();

    /// <summary>Null if the type is no list of items.</summary>
    internal static Type? TypeIn(Type list) => list.GenericTypeArguments is [var item] && item.IsSubclassOf(typeof(SpecItem)) ? item : null;

    internal static IList ListOf(Type item, IEnumerable<object?> items)
    {
        var list = (IList)Activator.CreateInstance(typeof(List<>).MakeGenericType(item))!;
        foreach (var one in items)
            list.Add(one);
        return list;
    }
}

/// <summary>The string may have line ends and tabs, as the content of a file does.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class MultilineAttribute : Attribute;
