using System.Text.Json.Serialization;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>One change of a cluster, with the sentence that people read.</summary>
internal sealed record Change(ChangeKind Kind, string What, ChangeData Data)
{
    /// <summary>For a plan: the fields of an existing object that differ. Null for any other change.</summary>
    public IReadOnlyList<string>? Fields { get; init; }

    public static Change Of(string verb, string kind, string name, string? node = null, string? cause = null, string? detail = null)
    {
        var data = new ChangeData(verb, kind, name, Subjects.IsNamedAsNode(kind) ? name : node, cause, detail);
        return new(Subjects.ChangeKindOf(kind), ChangeText.Sentence(data), data);
    }
}

internal enum ChangeKind
{
    Api,
    File,
    Restart,

    /// <summary>Masterplan's own records of the cluster, which decide what later runs do.</summary>
    Record,
}

/// <summary>The meaning of a change. Every decision reads this, and none reads the text.</summary>
/// <param name="Verb">One of <see cref="Verbs"/>.</param>
/// <param name="Kind">The subject's kind: one of <see cref="Subjects"/>, or a kind of Kubernetes.</param>
/// <param name="Name">The subject's name, after its namespace if it has one.</param>
/// <param name="Node">Null for a change of the whole cluster.</param>
/// <param name="Cause">The manifest, chart, Service or circumstance for which the change is made.</param>
/// <param name="Detail">A further value, such as a version or an address.</param>
internal sealed record ChangeData(
    string Verb, string Kind, string Name, string? Node = null, string? Cause = null, string? Detail = null)
{
    private static readonly JsonSerializerOptions Stored = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    /// <summary>
    /// Two plans of the same spec may differ in this change, because pods and data come and go.
    /// </summary>
    [JsonIgnore]
    public bool DependsOnTheMoment => Kind == Subjects.RebootLock || ServesSnapshots || Verb
        is Verbs.Evict or Verbs.Scale or Verbs.ScaleUp or Verbs.ScaleBack or Verbs.Taint or Verbs.Untaint
        or Verbs.Compact or Verbs.Defragment or Verbs.Disarm;

    [JsonIgnore]
    public bool ServesSnapshots => Kind is Subjects.Snapshot or Subjects.Retention;

    /// <summary>Needed only if the volumes of a drained node have not left it in time.</summary>
    [JsonIgnore]
    public bool FreesVolumes =>
        (Verb, Kind) is (Verbs.Stop, Subjects.Instance) or (Verbs.Detach, Subjects.Volume);

    public static ChangeData FromJson(string json) => JsonSerializer.Deserialize<ChangeData>(json, Stored)!;

    /// <summary>The database compares this form, so the names and order of its fields must stay.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, Stored);
}
