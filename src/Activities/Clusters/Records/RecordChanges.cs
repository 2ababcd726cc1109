using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>The changes of Masterplan's own records that plans and runs list.</summary>
internal static class RecordChanges
{
    public static Change Spec { get; } = Change.Of(Verbs.Store, Subjects.Spec, "");

    public static Change Leak { get; } = Change.Of(Verbs.Store, Subjects.Rotation, "leak");

    public static Change Route(NodeRole role, Bastion? bastion) =>
        Change.Of(Verbs.Store, Subjects.Route, ClusterPlan.Word(role), detail: bastion is null ? "direct" : $"through {bastion}");

    public static Change Version(string version) => Change.Of(Verbs.Store, Subjects.Version, version);

    /// <summary>The subject is an upgrade, a soak or a rollback.</summary>
    public static Change Start(string subject, string version) => Change.Of(Verbs.Store, subject, version, detail: "start");

    public static Change End(string subject, string version) => Change.Of(Verbs.Store, subject, version, detail: "end");

    public static Change Stage(RotationStage stage) =>
        Change.Of(Verbs.Store, Subjects.Rotation, $"stage '{stage.ToString().ToLowerInvariant()}'");

    public static Change EncryptionKeys(string step) => Change.Of(Verbs.Store, Subjects.EncryptionKeys, step);
}
