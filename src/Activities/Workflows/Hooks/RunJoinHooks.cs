using System.ComponentModel;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Hooks;

[Browsable(false)]
[Activity("Masterplan", "Nodes", "Runs the spec's hooks for the nodes that have joined.", DisplayName = "Run join hooks")]
public sealed class RunJoinHooks : ClusterActivity, IPreviewed, ISafeguard
{
    /// <summary>A suspended run of the autoscaler or of a schedule would stop all that follow.</summary>
    internal bool IsUnattended { get; init; }

    protected override Task<Progress> AttemptAsync(ClusterScope scope) => new JoinHooks(scope).RunAsync(waits: !IsUnattended);
}
