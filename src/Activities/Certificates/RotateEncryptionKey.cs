using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Nodes;

[Activity("Masterplan", "Nodes",
    "Takes one step in replacing the key that encrypts Kubernetes Secrets. "
    + "The masters must be configured after each step.",
    DisplayName = "Rotate encryption key")]
public sealed class RotateEncryptionKey : ClusterActivity, IPreviewed
{
    [Required]
    [Input(
        DisplayName = "Step",
        Description = "add: masters learn a new key. use: they encrypt with it. retire: they forget the old ones.")]
    public Input<string> Step { get; set; } = default!;

    protected override Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var keys = scope.Secrets.EncryptionKeys(scope.Cluster);
        var rotated = scope.Context.Get(Step) switch
        {
            "add" => EncryptionKey.Add(keys),
            "use" => EncryptionKey.Use(keys),
            "retire" => EncryptionKey.Retire(keys),
            var step => throw new ConfigurationException(
                "The encryption key", "step", $"'{step}' is not one of add, use and retire."),
        };

        scope.Secrets.SaveEncryptionKeys(scope.Cluster, rotated);
        return Task.FromResult(Progress.Done);
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);
}
