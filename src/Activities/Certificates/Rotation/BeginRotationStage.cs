using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates.Rotation;

[Activity("Masterplan", "Certificates",
    "Moves a rotation to its next stage, if every node has the current one. The nodes must be configured afterwards.",
    DisplayName = "Begin rotation stage")]
public sealed class BeginRotationStage : ClusterActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Stage", Description = "trust, issue, serve, drop or done.")]
    public Input<string> Stage { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var word = scope.Context.Get(Stage);
        var rotation = scope.Secrets.FindRotation(scope.Cluster);
        var next = rotation is { IsOpen: true } ? rotation.Stage + 1 : RotationStage.Trust;
        if (!Enum.TryParse<RotationStage>(word, ignoreCase: true, out var stage) || (stage != next && stage != rotation?.Stage))
            throw new ConfigurationException("The rotation", "stage", $"'{word}' is not its next stage, which is {next}.");

        if (stage == next)
        {
            await PrepareAsync(scope, stage, rotation);
            var before = stage == RotationStage.Trust ? scope.Secrets.NewRotation(scope.Cluster) : rotation!;
            rotation = before with { Began = before.Began.Append(new(stage, scope.Clock.GetUtcNow())).ToDictionary() };
            await scope.StoreAsync(RecordChanges.Stage(stage), () => scope.Secrets.SaveRotation(scope.Cluster, rotation));
        }

        IssueCertificate.IssueForAdministrators(scope, IssueCertificate.UsualRenewBefore);

        // Later stages make up for a skipped step.
        if (stage == RotationStage.Issue || (stage > RotationStage.Issue && !SshKeyChange.IsPlanned(scope)))
            return await SshKeyChange.RegisterAsync(scope);

        return Progress.Done;
    }

    /// <summary>Safe to repeat, because the stage is stored afterwards.</summary>
    private static async Task PrepareAsync(ClusterScope scope, RotationStage stage, KeyRotation? rotation)
    {
        if (stage > RotationStage.Issue && !await IsAfterLeakAsync(scope, rotation!))
            await KeyCopy.DemandAsync(scope);

        var isFirst = stage == RotationStage.Trust;
        await scope.WaitAsync(() => scope.OnEachAsync(scope.Plan.AllNodes, node => CheckAsync(scope, node, isFirst)));

        switch (stage)
        {
            case RotationStage.Trust:
                ChangeEncryption(scope, EncryptionKey.AddAnother);
                break;
            case RotationStage.Issue:
                await SshKeyChange.AuthorizeAsync(scope, rotation!.New.Ssh);
                ChangeEncryption(scope, EncryptionKey.Use);
                break;
            case RotationStage.Drop:
                await RewriteSecrets.RewriteAsync(scope);
                ChangeEncryption(scope, EncryptionKey.Retire);
                break;
            case RotationStage.Done:
                await SshKeyChange.RevokeAsync(scope, rotation!.Old.Ssh);
                await DropOldTrust.DropAsync(scope);
                break;
        }
    }

    /// <summary>Stolen keys must go at once, whether or not the bucket answers.</summary>
    private static async Task<bool> IsAfterLeakAsync(ClusterScope scope, KeyRotation rotation) =>
        rotation.IsLeaked || await scope.Service<IClusterRuns>().HasInputAsync(scope.Run, "Leak", scope.CancellationToken);

    private static void ChangeEncryption(ClusterScope scope, Func<IReadOnlyList<EncryptionKey>, IReadOnlyList<EncryptionKey>> change) =>
        scope.Secrets.SaveEncryptionKeys(scope.Cluster, change(scope.Secrets.EncryptionKeys(scope.Cluster)));

    /// <summary>A node that has missed a stage would be locked out by the next one, so no skipped step gets past this check.</summary>
    internal static async Task<Progress> CheckAsync(ClusterScope scope, INode node, bool isFirst)
    {
        if ((await scope.NodeAsync(node.Name)).ConfiguredAt is null)
            throw new NotYetException(new Cause.NodeNotReady(node.Name), $"Node '{node.Name}' is not configured yet");

        if (!isFirst)
            await IssueCertificate.IssueForNodeAsync(scope, node.Name, renewBefore: TimeSpan.Zero);

        var desired = await scope.ConfigurationAsync(node.Name);
        var found = (await node.InspectAsync(desired.Paths, scope.CancellationToken)).ToDictionary();
        await SharedKeys.RefuseWrongRecordsAsync(scope, node.Name, desired, found);
        if (isFirst || NodeChanges.Compare(desired, found) is { Certificates: [], Units: [], StaticPods: [] })
            return Progress.Done;

        throw new NodeException($"Node '{node.Name}' lacks the files of the rotation's current stage. "
            + "Cancel this run, and repeat its command.", isTransient: false)
        {
            Cause = new Cause.MissedStage(),
        };
    }
}
