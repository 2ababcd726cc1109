using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Clusters.Certificates;

/// <summary>An unfinished rotation. docs/reference/operations.md lists the stages.</summary>
internal sealed record RotationView(string Stage, IReadOnlyList<TextPart> TextParts, IReadOnlyList<string> OldCredentials)
{
    public string Text => new HintedText(TextParts).ToString();

    public static RotationView? Of(string cluster, KeyRotation? rotation, IReadOnlyList<string> oldCredentials)
    {
        if (rotation is not ({ IsOpen: true } or { IsLeaked: true }))
            return null;

        return new($"{rotation.Stage}".ToLowerInvariant(), Describe(cluster, rotation).Parts, oldCredentials);
    }

    private static HintedText Describe(string cluster, KeyRotation rotation)
    {
        var (rotate, complete) = (new Hint("rotate", cluster), new Hint("rotate", cluster, "--complete"));
        if (!rotation.IsOpen)
            return $"A stolen node had the current keys. Run {rotate}, and then {complete}.";
        if (rotation.Stage > RotationStage.Issue)
            return $"The old keys are not dropped everywhere yet. {complete} continues.";
        if (rotation.IssuedAt is null)
            return $"Not every node has the new keys yet. {rotate} continues.";

        return $"The old keys are still trusted. {complete} drops them.";
    }
}
