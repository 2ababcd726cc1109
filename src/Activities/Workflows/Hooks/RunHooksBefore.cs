using System.ComponentModel;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Hooks;

[Browsable(false)]
[Activity("Masterplan", "Nodes", "Runs the spec's hooks before the current node is touched.",
    DisplayName = "Run hooks before")]
public sealed class RunHooksBefore : ClusterActivity, IPreviewed, ISafeguard
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var hooks = new TurnHooks(scope, Turn.ReasonOf(scope.Context));
        return await hooks.BeforeAsync(Turn.NodeOf(scope.Context) ?? "");
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var hooks = new TurnHooks(scope, Turn.ReasonOf(scope.Context));
        return hooks.PreviewAsync(Turn.NodeOf(scope.Context) ?? "", HookPhase.Before);
    }
}
