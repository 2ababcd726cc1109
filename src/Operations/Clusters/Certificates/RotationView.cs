using Masterplan.Activities.Records;

namespace Masterplan.Operations.Clusters.Certificates;

/// <summary>An unfinished rotation. docs/tasks/certificates.md lists the stages.</summary>
internal sealed record RotationView(string Stage, string Text, IReadOnlyList<string> OldCredentials)
{
    public static RotationView? Of(string cluster, KeyRotation? rotation, IReadOnlyList<string> oldCredentials)
    {
        if (rotation is not ({ IsOpen: true } or { IsLeaked: true }))
            return null;

        var command = $"masterplan rotate {cluster}";
        var text = rotation switch
        {
            { IsOpen: false } => $"A stolen node had the current keys. Run `{command}`, and then `{command} --complete`.",
            { Stage: > RotationStage.Issue } => $"The old keys are not dropped everywhere yet. `{command} --complete` continues.",
            { IssuedAt: null } => $"Not every node has the new keys yet. `{command}` continues.",
            _ => $"The old keys are still trusted. `{command} --complete` drops them.",
        };
        return new($"{rotation.Stage}".ToLowerInvariant(), text, oldCredentials);
    }
}
