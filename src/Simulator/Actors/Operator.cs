using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Operations.Monitoring.Notifications;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Events;

namespace Masterplan.Simulator.Actors;

/// <summary>Reads `status` and the notifications, and does only what their remedies say.</summary>
internal sealed class Operator(Scene scene, Pacer pacer)
{
    private const string StartUnit = "sudo systemctl start --no-block";
    private readonly Random _random = new(scene.History.Seed);
    private Knowledge _known = new(scene.Terminal);
    private bool _hasVisited;

    public DateTimeOffset? NextVisit { get; private set; }

    /// <summary>
    /// The first visit is after 20 minutes to 10 hours, and later ones are 4 to 24 hours apart.
    /// </summary>
    public DateTimeOffset Expect() => NextVisit ??= scene.Now + TimeUntilVisit();

    public void Dismiss() => (NextVisit, _hasVisited, _known) = (null, false, new(scene.Terminal));

    public async Task VisitAsync()
    {
        (NextVisit, _hasVisited) = (null, true);
        await _known.LookAsync();
        foreach (var approval in _known.Status?.Approvals ?? [])
            await TypeAsync(["approvals", _random.Chance(0.7) ? "approve" : "reject", approval.Id]);
        if (_known.HasBadUpdate)
            await PinAnotherVersionAsync(_known.Status!.Advice);

        var advice = _known.Status?.Advice ?? [];
        var notices = scene.Internet.OpenProblems
            .Where(notice => notice.Run is null || advice.All(one => one.Run != notice.Run))
            .Where(notice => !notice.Cause!.StartsWith("found/", StringComparison.Ordinal))
            .ToLookup(IsAboutNode, notice => new StatusAdvice(notice.Message, notice.Remedies ?? []));
        // The status has the findings too. A node comes first, since a run may be suspended because of it.
        foreach (var problem in notices[true].Concat(advice).Concat(notices[false]))
            await FollowAsync(Current(problem));

        await InsistAsync();
        _known.EndVisit();
    }

    /// <summary>The last line of a cancelled run says that the same command starts a new one.</summary>
    private async Task InsistAsync()
    {
        if (scene.Insisted is not { } command || _known.Status is { Runs.Count: > 0 })
            return;

        if (_known.Status is null || scene.IsEnding)
            await TypeAsync(command);
        else if (_known.Status.Health != HealthVerdict.Healthy)
            await TypeAsync(["bootstrap", scene.Name]);
    }

    /// <summary>An earlier remedy may have replaced the run. A person then reads the advice that the new run has printed.</summary>
    private StatusAdvice Current(StatusAdvice problem)
    {
        var ofRuns = _known.Status?.Advice.Where(one => one.Run is not null).ToList() ?? [];
        if (problem.Run is null || ofRuns.Exists(one => one.Run == problem.Run))
            return problem;
        return ofRuns.FirstOrDefault(problem);
    }

    private static bool IsAboutNode(NoticeLine notice) =>
        notice.Cause!.StartsWith("repair/", StringComparison.Ordinal);

    private static bool CancelsBlockingRun(Remedy remedy) =>
        remedy is { When: Remedy.StillFails, Commands: [["runs", "cancel", _], ..] };

    private TimeSpan TimeUntilVisit() => _hasVisited ? _random.Minutes(240, 1440) : _random.Minutes(20, 600);

    /// <summary>
    /// Does all work by hand that applies, then the commands of the first remedy that applies.
    /// </summary>
    private async Task FollowAsync(StatusAdvice problem)
    {
        var applying = problem.Remedies.Where(remedy => _known.Applies(remedy, problem.Subject));
        foreach (var remedy in applying.Where(remedy => remedy.ByHand is not null))
        {
            scene.Story.Add("operator", $"The operator follows a remedy: {remedy.ByHand}");
            await FixMachinesAsync(remedy.When);
            FixOthers(remedy.When, problem.Subject);
            await pacer.StayAsync(TimeSpan.FromMinutes(3));
            await _known.LookAsync();
        }

        var first = applying.FirstOrDefault(CancelsBlockingRun)
            ?? applying.FirstOrDefault(remedy => remedy.ByHand is null);
        foreach (var command in first?.Commands ?? [])
            await TypeAsync([.. command.Select(Fill)]);
    }

    /// <summary>This advice is only in the text, because a person has to choose the version.</summary>
    private async Task PinAnotherVersionAsync(IEnumerable<StatusAdvice> advice)
    {
        foreach (var run in advice.Select(one => one.Run).OfType<string>())
            await TypeAsync(["runs", "cancel", run]);

        var spec = CorrectedSpec();
        var pinned = spec with { OperatingSystem = spec.OperatingSystem with { Pinned = true } };
        await TypeAsync(["bootstrap", scene.Name, "--spec", scene.Terminal.Write(pinned, "pinned.yaml")]);
        await TypeAsync(["maintenance", scene.Name, "--now"]);
    }

    private async Task TypeAsync(IReadOnlyList<string> command)
    {
        if (!scene.Host.IsRunning)
            return;
        var typed = await scene.Terminal.TypeAsync(command);
        var refusal = typed.ExitCode == 0 ? "" : $": {typed.Refusal}";
        scene.Story.Add("operator", $"The operator runs {typed}{refusal}.");
        await pacer.FinishWorkAsync();
        await _known.LookAsync();
    }

    /// <summary>The operator acts on machines by their names, and does not look at their state.</summary>
    private IEnumerable<NodeState> Named(params IEnumerable<string?> names) =>
        scene.World.Nodes().Where(node => names.Contains(node.Name));

    private async Task FixMachinesAsync(string when)
    {
        switch (when)
        {
            case Remedy.MachineStopped:
                foreach (var node in Named(_known.Machines(when)))
                    await scene.Portal.TryAsync(api => api.Instances.StartAsync(node.Id));
                break;
            case Remedy.MachineHangs:
                foreach (var node in Named(_known.Machines(when)))
                    await RestartAsync(node);
                break;
            case Remedy.WorkerLost or Remedy.MasterLost or Remedy.TwoMastersLost or Remedy.MostMastersLost:
                foreach (var node in Named(_known.Lost(when == Remedy.WorkerLost ? "worker" : "master")))
                    await DeleteAsync(node);
                break;
            case Remedy.UnitFailed:
                foreach (var (node, unit) in _known.StoppedUnits())
                    await scene.Terminal.TypeAsync($"ssh {scene.Name} {node} -- {StartUnit} {unit}");
                break;
        }
    }

    private void FixOthers(string when, string message)
    {
        switch (when)
        {
            case Remedy.DiskFull:
                var full = _known.Faults.Where(fault => fault.Part == "disk");
                foreach (var node in Named(full.Select(fault => fault.Node)))
                    node.Machine.IsDiskFull = false;
                break;
            case Remedy.ProgramMissing:
                foreach (var (name, program) in _known.MissingPrograms(message))
                    Named(name).FirstOrDefault()?.Machine.Programs.Restore(program);
                break;
            case Remedy.BudgetBlocks:
                DeleteMentioned("poddisruptionbudgets", message);
                break;
            case Remedy.PullRefused:
                RegistryEvents.LogIn(scene);
                break;
            case Remedy.QuotaReached:
                scene.World.World.Faults.Set(FaultNames.Quota, isOn: false);
                break;
            default:
                FixObjects(when, message);
                break;
        }
    }

    private void FixObjects(string when, string message)
    {
        switch (when)
        {
            case Remedy.WebhookDown:
                DeleteMentioned(Workloads.Webhooks, message);
                break;
            case Remedy.LeaseIsStuck:
                UsageEvents.DeleteLeases(scene, message);
                break;
            case Remedy.WorkersAreClosed:
                UsageEvents.RemoveTaints(scene);
                break;
            case Remedy.ConversionFails:
                UserObjectEvents.RepairConversion(scene);
                break;
            case Remedy.RouteIsTaken:
                UserObjectEvents.FreeRoute(scene);
                break;
            case Remedy.ObjectIsUnserved:
                UserObjectEvents.DeleteSite(scene);
                break;
            case Remedy.PolicyIsBroken:
                UserObjectEvents.DeleteBinding(scene);
                break;
            case Remedy.HeldTwice:
                UserObjectEvents.FreePort(scene);
                break;
            case Remedy.ClaimIsUnbound:
                UserObjectEvents.DeleteLostClaim(scene);
                break;
        }
    }

    private void DeleteMentioned(string plural, string message)
    {
        var names = scene.World.Writable?.List(plural).Select(item => item.Name()).ToList() ?? [];
        foreach (var name in names.Where(name => Knowledge.Mentions(message, name)))
            scene.Workloads.Delete(plural, name);
    }

    private async Task RestartAsync(NodeState node)
    {
        if (await scene.Portal.TryAsync(api => api.Instances.RebootAsync(node.Id)))
            _known.Restarted.Add(node.Name);
    }

    private async Task DeleteAsync(NodeState node)
    {
        if (scene.Plan.Spec.Protected)
            await scene.Portal.TryAsync(api => api.Instances.RemoveProtectionAsync(node.Id));
        await scene.Portal.TryAsync(api => api.Instances.StopAsync(node.Id));
        await pacer.StayAsync(TimeSpan.FromMinutes(1));
        await scene.Portal.TryAsync(async api =>
        {
            foreach (var volume in (await api.BlockStorage.ListAsync()).Where(volume => volume.Instance?.Id == node.Id))
                await api.BlockStorage.DetachAsync(volume.Id);
        });
        await pacer.StayAsync(TimeSpan.FromMinutes(1));
        await scene.Portal.TryAsync(api => api.Instances.DeleteAsync(node.Id));
    }

    private string Fill(string argument) => argument switch
    {
        "MASTER" => _known.Lost("master").FirstOrDefault(argument),
        "WORKER" => _known.Lost("worker").FirstOrDefault(argument),
        "FILE" => scene.Terminal.Write(CorrectedSpec(), "corrected.yaml"),
        _ => argument,
    };

    private ClusterSpec CorrectedSpec()
    {
        var (spec, original) = (scene.Plan.Spec, scene.History.Spec);
        spec = spec with { Charts = [.. spec.Charts.Where(chart => chart.Name != Tenants.Release)] };
        spec = spec with { Workers = spec.Workers with { Sysctls = original.Workers.Sysctls } };
        return spec with { Kubernetes = spec.Kubernetes with { ApiServer = original.Kubernetes.ApiServer } };
    }
}
