using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Authoring;

/// <summary>What a change stops or deletes. It decides which safeguards the change has to pass.</summary>
public sealed class Impact
{
    private Impact(string verb, string? node = null) => (Verb, Node) = (verb, node);

    /// <summary>The change stops nothing and deletes nothing.</summary>
    public static Impact None { get; } = new(Verbs.Change);

    /// <summary>The change deletes data that is on no node, so a person has to accept the loss.</summary>
    public static Impact DeletesData { get; } = new(Verbs.Delete);

    internal string Verb { get; }

    internal string? Node { get; }

    /// <summary>The change stops or restarts the node, or one of its parts. It waits until the cluster can do without the node.</summary>
    public static Impact StopsNode(string node) => new(Verbs.Stop, node ?? "");

    /// <summary>The change stops the node and deletes data on its disk, so a person also has to accept the loss.</summary>
    public static Impact ErasesNode(string node) => new(Verbs.Delete, node ?? "");
}
