using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates.Rotation;

[Activity("Masterplan", "Nodes",
    "Takes one step in replacing the key that encrypts Kubernetes Secrets. "
    + "The masters must be configured after each step.",
    DisplayName = "Rotate encryption key")]
[Needs(Need.KeysOnMasters, Need.RewrittenSecrets)]
public sealed class RotateEncryptionKey : ClusterActivity, IPreviewed
{
    [Required]
    [Input(
        DisplayName = "Step",
        Description = "add: masters learn a new key. use: they encrypt with it. retire: they forget the old ones.")]
    public Input<string> Step { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if (DueStep(scope) is not { } step)
            return Progress.Skipped;

        if (step == "retire")
            await KeyCopy.DemandAsync(scope);

        var rotated = Rotate(scope.Secrets.EncryptionKeys(scope.Cluster), step);
        await scope.StoreAsync(RecordChanges.EncryptionKeys(step), () => scope.Secrets.SaveEncryptionKeys(scope.Cluster, rotated));
        return Progress.Done;
    }

    /// <summary>Null if the stored keys have passed the step already.</summary>
    internal string? DueStep(ClusterScope scope)
    {
        var step = scope.Context.Get(Step) ?? "";
        var keys = scope.Secrets.EncryptionKeys(scope.Cluster);
        return Rotate(keys, step).SequenceEqual(keys) ? null : step;
    }

    private static IReadOnlyList<EncryptionKey> Rotate(IReadOnlyList<EncryptionKey> keys, string step) => step switch
    {
        "add" => EncryptionKey.Add(keys),
        "use" => EncryptionKey.Use(keys),
        "retire" => EncryptionKey.Retire(keys),
        _ => throw new ConfigurationException("The encryption key", "step", $"'{step}' is not one of add, use and retire."),
    };
}
