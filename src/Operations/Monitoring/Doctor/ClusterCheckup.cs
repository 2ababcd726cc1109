using Masterplan.Activities.Backups;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Ingress;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.FirstContact;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Runs;
using static Masterplan.Operations.Monitoring.Doctor.DoctorLine;

namespace Masterplan.Operations.Monitoring.Doctor;

/// <summary>From the status of a cluster: the way to each node, and what unattended care still lacks.</summary>
internal sealed class ClusterCheckup(ClusterScope scope, ClusterStatus status)
{
    private const int NodesAtOnce = 64;

    public static async Task<List<Condition>> RunAsync(ClusterScope scope)
    {
        var status = await scope.Service<ClusterWatch>().FindAsync(scope.Cluster, scope.CancellationToken, isFresh: true);
        return status is null ? [] : await new ClusterCheckup(scope, status).ListAsync();
    }

    private async Task<List<Condition>> ListAsync()
    {
        var lines = new List<Condition>();
        foreach (var batch in scope.Plan.AllNodes.Chunk(NodesAtOnce))
            lines.AddRange(await Task.WhenAll(batch.Select(node => TryAsync(scope, node.Name, NodeAsync))));
        if (!scope.Plan.Spec.AddOns.TrafficProbe)
            lines.Add(Warning("traffic", "Without the probe's pods, only some paths are tested.", "Set addOns.trafficProbe: true."));
        else if (string.Join(' ', PathTexts.Gaps(status.Paths)) is { Length: > 0 } gaps)
            lines.Add(Warning("traffic", gaps, "Remove the reason, or add a health check of your own."));
        if (scope.Plan.Spec.AddOns.IngressElasticIp)
            lines.Add(await TryAsync(scope, "ingress", IngressAsync));
        if (scope.Plan.Spec is { Access.ApiElasticIp: false, Kubernetes.EndpointName.Length: > 0 })
            lines.Add(await TryAsync(scope, "dns", ApiNameAsync));
        lines.Add(await TryAsync(scope, "volumes", VolumesAsync));
        if (VolumeDriverAdvice.For(scope.Plan.Spec).ToList() is [_, ..] changes)
        {
            const string Risk = "A pod may start before its volume is attached, and then fail to read or write.";
            lines.Add(Warning("volume-driver", Risk, $"Apply a spec with {string.Join(" and ", changes)}."));
        }

        lines.Add(await HealthAsync("health"));
        lines.AddRange(await SuspendedAsync("run"));
        return [.. lines, Backup("backup"), Channels("notifications"), Schedules("schedules"), Advisories("advisories")];
    }

    private async Task<Condition> NodeAsync(string name)
    {
        HintedText launch = $"{new Hint("bootstrap", scope.Cluster)} launches it.";
        if (await scope.FindInstanceAsync(name) is not { SshAddress: { } address } entry)
            return Warning(name, "It has no instance yet.", launch);

        var machine = status.Conditions.FirstOrDefault(condition => condition.Key == MachineRule.KeyOf(name));
        if (machine is { IsTrue: true })
            return Ok(name, $"SSH works at {address}.");

        var hasAnswered = (await scope.NodeAsync(name)).HostKey is not null;
        HintedText console = $"{new Hint("ssh", scope.Cluster, name, "--console")} opens its console.";
        if (await Silence.ObserveAsync(scope, entry) is not { } silence)
            return Failed(name, "Its instance was deleted.", $"{new Hint("status", scope.Cluster)} names the way to replace it.");
        if (silence.Ssh != PortState.Open)
            return Failed(name, silence.Describe(), $"{silence.Cause(scope.Plan.Spec, hasAnswered)} {console}");

        return machine is null
            ? Warning(name, "SSH answers, but no run has configured it yet.", "Retry or repeat the run that launched it.")
            : Failed(name, machine.Cause, $"{silence.Cause(scope.Plan.Spec, hasAnswered)} {console}");
    }

    private async Task<List<Condition>> SuspendedAsync(string check)
    {
        var token = scope.CancellationToken;
        var lines = new List<Condition>();
        foreach (var run in status.Runs.Where(run => run.Status == RunLine.Suspended))
        {
            var instance = await scope.Service<IWorkflowInstances>().GetAsync(run.Id, token);
            var name = await scope.Service<UsersRuns>().WorkflowNameAsync(instance, token);
            HintedText remedy = $"{new Hint("runs", "show", run.Id)} names the cause.";
            lines.Add(Warning(check, $"A run of '{name}' is suspended.", remedy));
        }

        return lines;
    }

    private async Task<Condition> HealthAsync(string check)
    {
        var advice = await StatusAdvice.OfAsync(status, scope.Service<IServiceProvider>(), scope.CancellationToken);
        var cause = status.Findings.Select(finding => finding.Text).Concat(advice.Select(one => one.Subject)).FirstOrDefault();
        var verdict = $"The cluster is {status.Health}. {cause}".TrimEnd();
        HintedText remedy = $"{new Hint("status", scope.Cluster)} names each cause and its remedy.";

        // A suspended run changes the word, but not the fact.
        var isOut = status.ApiServer is null && status.Conditions.Any(condition => condition is { IsFinding: true, IsGrave: true });
        if (isOut || status.Health is HealthVerdict.Unreachable or HealthVerdict.Broken)
            return Failed(check, verdict, remedy);

        var isWell = cause is null && status.Health is HealthVerdict.Healthy or HealthVerdict.Changing;
        return isWell ? Ok(check, verdict) : Warning(check, verdict, remedy);
    }

    private async Task<Condition> IngressAsync(string check)
    {
        HintedText remedy = $"Run {new Hint("bootstrap", scope.Cluster)}. Edited workflows need the step 'Publish ingress'.";
        if (await IngressAddress.FindAsync(scope) is not { } ip)
            return Failed(check, "Its elastic IP does not exist.", remedy);

        var workers = await PublishIngress.WorkersAsync(scope);
        var lacking = string.Join(", ", workers.Where(worker => !worker.Has(ip.Id)).Select(worker => worker.Name));
        return lacking.Length == 0
            ? Ok(check, $"{ip.Ip} is attached to every public worker.")
            : Warning(check, $"{ip.Ip} is not attached to {lacking}.", remedy);
    }

    private async Task<Condition> ApiNameAsync(string check)
    {
        if (await DirectApi.ProblemOfNameAsync(scope) is { } problem)
            return Warning(check, problem, "Until then, use the context of a master.");

        var isRehearsal = scope.Service<IClouds>().IsRehearsal;
        return Ok(check, isRehearsal ? "A rehearsal resolves no names." : "The API's name leads to all masters.");
    }

    private async Task<Condition> VolumesAsync(string check)
    {
        var claims = await BoundClaim.ListAsync(scope, await scope.AnyApiServerAsync());
        if (claims.Count == 0)
            return Ok(check, "The cluster has no bound PVC.");

        var uncovered = string.Join(", ", claims.Where(claim => !claim.IsCovered));
        if (uncovered.Length > 0)
            return Warning(check, $"No backup covers {uncovered}.",
                "Add PVCs on Exoscale's volumes to backup.volumes.");

        var saved = (await BackupSnapshot.ListAsync(scope)).Where(one => one.IsReady).Select(one => one.Volume);
        var unsaved = string.Join(", ", claims.ExceptBy(saved, claim => claim.CloudId!.Value));
        return unsaved.Length == 0
            ? Ok(check, "Every PVC has a snapshot.")
            : Warning(check, $"There is no snapshot of {unsaved}.", $"Run {new Hint("backup", scope.Cluster)}.");
    }

    private Condition Backup(string check)
    {
        var drills = status.Backup.Drills;
        HintedText remedy = $"Run {new Hint("backup", scope.Cluster)}, then {new Hint("backup", scope.Cluster, "--verify")}.";
        if (drills.DescribeFailure() is { } failure)
            return Warning(check, failure, remedy);
        return drills.Proven is null ? Warning(check, "No backup is proven.", remedy) : Ok(check, drills.DescribeProof(scope.Cluster));
    }

    private Condition Channels(string check) => scope.Service<NotificationChannels>().Names() is { Count: > 0 } names
        ? Ok(check, "Problems go to: " + string.Join(", ", names))
        : Warning(check, "There is no channel, so problems reach nobody.", $"Add one with {new Hint("notifications", "add")}.");

    private Condition Schedules(string check) => scope.Service<HostSetup>().Role == HostRole.Serves
        ? Ok(check, "A server runs them.")
        : Warning(check, "No server runs on this data folder, so nothing backs up, renews or repairs.", $"Run {new Hint("serve")}.");

    private Condition Advisories(string check)
    {
        var known = Exposure.Advisories(scope.Plan.Spec).ToList();
        if (known.Count == 0)
            return Ok(check, "This release knows none for the cluster's images.");

        var fields = string.Join(" and ", known.Select(one => one.Field));
        return Warning(check, string.Join(' ', known.Select(one => one.Risk)), $"Adopt newer defaults, or raise {fields}.");
    }
}
