using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Checks;
using Masterplan.Simulator.Events;

namespace Masterplan.Simulator.Aiming;

/// <summary>The specs, commands and failures from which exercises are made.</summary>
internal static class Situations
{
    /// <summary>The name of each object that an exercise creates.</summary>
    public const string Marker = "simulated-marker";

    public static Func<Trial, Task> Event(string kind) => trial => trial.HappenAsync(kind);

    public static Func<Trial, Task> Command(string command) => trial => trial.TypeAsync(command);

    public static Func<Trial, Task> Change(Func<ClusterSpec, ClusterSpec> change) =>
        trial => trial.ChangeSpecAsync(change);

    public static Func<Trial, Task> Days(int days) =>
        trial => trial.SleepAsync(trial.Scene.Now.AddDays(days));

    public static Func<Trial, Task> OnLastWorker(string command) =>
        trial => trial.TypeAsync($"{command} {trial.Scene.Plan.WorkersOf(null)[^1].Name}");

    /// <summary>To the next minor version while there is one, and then to patches.</summary>
    public static Func<Trial, Task> Upgrade(string options) => trial =>
    {
        var minor = trial.Scene.Internet.Releases.Newest(trial.Scene.Version.Minor + 1);
        var version = SupportedVersions.Has(minor) ? minor : NewPatch(trial);
        return trial.TypeAsync($"upgrade NAME --to {version}{options}");
    };

    public static Func<Trial, Task> Failure(string kind) => async trial =>
    {
        // Repairs have daily limits, which an earlier trial has used up.
        if (trial.Scene.Injuries.Last != default)
            await trial.SleepAsync(trial.Scene.Now + TimeSpan.FromHours(25));
        await trial.HappenAsync(kind);
        await trial.Pacer.StayAsync(MachineEvents.UntilRepair,
            () => trial.Scene.Runs.Has(WorkflowIds.WorkerRepair, WorkflowIds.MasterRepair));
    };

    public static Func<Trial, Task> Loss(int masters) => async trial =>
    {
        trial.Scene.Workloads.Write();
        foreach (var master in trial.Scene.World.Nodes().Where(trial.Scene.IsMaster).TakeLast(masters))
        {
            trial.Scene.Injuries.Add(master);
            master.Machine.IsBroken = true;
            await master.Machine.Hang();
            trial.Record("master-dies", $"The hardware of '{master.Name}' dies.");
        }

        await trial.TypeAsync("recover NAME");
    };

    public static async Task RecoverStoppedMasterAsync(Trial trial)
    {
        await trial.HappenAsync("portal-stop-master");
        await trial.Pacer.StayAsync(TimeSpan.FromMinutes(2));
        await trial.TypeAsync("recover NAME");
    }

    public static KubernetesVersion NewPatch(Trial trial) =>
        trial.Scene.Internet.Releases.Publish(trial.Scene.Version.Minor);

    public static Task AddWorkerAsync(Trial trial) =>
        trial.TypeAsync($"worker-add NAME --workers {trial.Scene.Plan.Spec.Workers.Count + 1}");

    public static Task StartByHandAsync(Trial trial)
    {
        var file = trial.Scene.Setup.Tally.Given.First(one => trial.Exercise.Workflows.Contains(one.Id));
        return new OwnWorkflow(file, given: null).StartAsync(trial);
    }

    public static async Task RebootInWindowsAsync(Trial trial)
    {
        await trial.SleepAsync(trial.Scene.Now.AddDays(1));
        await trial.HappenAsync("os-update");
        await PassWindowsAsync(trial, () => Shortfalls.NotRebooted(trial) is null);
    }

    public static async Task PatchInWindowAsync(Trial trial)
    {
        await trial.HappenAsync(OutsideEvents.PatchAppears);
        await PassWindowsAsync(trial, () => trial.Changes > 0);
    }

    /// <summary>The application fails only after the last gate, so the watch has to find it.</summary>
    public static Task InstallBadPatchAsync(Trial trial)
    {
        trial.Succeeded += run =>
        {
            if (run.Workflow != WorkflowIds.Upgrade)
                return;
            var version = trial.Scene.World.Nodes()[0].Kubelet!;
            trial.Scene.Internet.VersionsThatBreakShop.Add(version);
            trial.Record("bad-version", $"The application begins to fail with {version}.");
        };
        return PatchInWindowAsync(trial);
    }

    public static Task SoakAsync(Trial trial)
    {
        var scene = trial.Scene;
        trial.Disrupted += change =>
        {
            if (change.WasCordoned && !(trial.WasAsked && scene.Now > trial.Began.AddMinutes(10)))
                scene.Break(Promise.Rejection,
                    $"'{change.Before.Name}' was drained before soak and approval.");
        };
        return Upgrade(" --soak 10m --approval")(trial);
    }

    public static async Task LeaveSpareAsync(Trial trial)
    {
        var scene = trial.Scene;
        await trial.HappenAsync("spec-machines");
        await trial.Pacer.StayAsync(TimeSpan.FromHours(1), () => !scene.World.Nodes().All(scene.IsPlanned));
        await trial.HappenAsync("cancel");
        scene.WantsNewDisks = false;
    }

    public static Task RestoreAsync(Trial trial)
    {
        trial.Scene.Workloads.Try(objects => Workloads.Create(objects, "configmaps", Marker, ""));
        return trial.TypeAsync("restore NAME");
    }

    public static async Task RotateAsync(Trial trial)
    {
        await trial.TypeAsync("rotate NAME");
        await trial.FinishAsync();
        await trial.TypeAsync("rotate NAME --complete");
    }

    public static Task ApplyAsync(Trial trial) => trial.ChangeSpecAsync(
        spec => WithOtherFlag(spec with
        {
            Workers = spec.Workers with { Count = spec.Workers.Count - 1 },
            Kubernetes = spec.Kubernetes with { Version = $"{NewPatch(trial)}" },
        }),
        "apply");

    public static async Task NeglectAsync(Trial trial)
    {
        var scene = trial.Scene;
        await trial.HappenAsync("dns-typo");
        for (var half = 0; half < 3; half++)
            await trial.SleepAsync(scene.Now.AddHours(12));
        var causes = scene.Internet.OpenProblems.Select(notice => notice.Cause!.Split('/')).ToList();
        if (!causes.Exists(cause => cause.Contains("drift")))
            scene.Break(Promise.Care, "The Corefile differs from the spec, and no notification says so.");
        if (scene.Plan.Spec.AddOns.TrafficProbe && !causes.Exists(cause => cause.Contains("dns")))
            scene.Break(Promise.Care, "DNS fails, and no notification says so.");
        await trial.TypeAsync("bootstrap NAME");
    }

    public static async Task UndeleteAsync(Trial trial)
    {
        trial.Scene.Workloads.Delete("namespaces", WorstDayEvents.Space);
        trial.Record("namespace-deleted", "The team deletes its namespace by mistake.");
        await trial.Pacer.StayAsync(TimeSpan.FromMinutes(1));
        await trial.TypeAsync($"undelete NAME --namespace {WorstDayEvents.Space}");
    }

    public static Task ExposeAsync(Trial trial)
    {
        const string Service = "spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 8080}]}";
        trial.Scene.Workloads.Try(objects => Workloads.Create(objects, "services", Marker, Service));
        trial.Record("load-balancer", "A team creates a Service of type LoadBalancer.");
        return trial.Pacer.StayAsync(TimeSpan.FromMinutes(2));
    }

    public static Task AddMetricsServerAsync(Trial trial)
    {
        var scene = trial.Scene;
        trial.Succeeded += run =>
        {
            var server = scene.World.Cluster!.Objects.Find("deployments", "kube-system", "metrics-server");
            if (server.Number("status", "readyReplicas") is not > 0)
                scene.Break(Promise.Success, $"The run of {run.Workflow} succeeded before its add-on ran.");
        };
        return trial.ChangeSpecAsync(spec => WithMetricsServer(spec, isOn: true));
    }

    public static ClusterSpec WithMetricsServer(ClusterSpec spec, bool isOn) =>
        spec with { AddOns = spec.AddOns with { MetricsServer = isOn } };

    public static ClusterSpec WithAddOns(ClusterSpec spec)
    {
        const string Content = $$"""{apiVersion: v1, kind: ConfigMap, metadata: {name: {{Marker}} } }""";
        return spec with
        {
            AddOns = spec.AddOns with { Volumes = true },
            Manifests = [.. spec.Manifests, new() { Name = Marker, Content = Content }],
        };
    }

    /// <summary>Workers without public addresses can have no elastic IP.</summary>
    public static ClusterSpec WithIngress(ClusterSpec spec)
    {
        if (spec.AddOns.Ingress != IngressRules.None
            || !new ClusterPlan(spec).Workers.All(one => one.HasPublicAddress))
            return WithAddOns(spec);
        var addOns = spec.AddOns with { Ingress = IngressRules.Traefik, IngressElasticIp = true };
        return WithAddOns(spec with { AddOns = addOns });
    }

    public static ClusterSpec WithSpare(ClusterSpec spec) =>
        spec with { Maintenance = spec.Maintenance with { MaxSurge = 1 } };

    public static ClusterSpec WithPatches(ClusterSpec spec) => spec with
    {
        Kubernetes = spec.Kubernetes with { AutoUpgrade = KubernetesSpec.Patch, AutoUpgradeAfterDays = 0 },
        Health = new() { Http = [new() { Name = "shop", Url = Internet.Shop }], WatchMinutes = 10 },
    };

    public static ClusterSpec WithNextFlannel(ClusterSpec spec)
    {
        var old = Version.Parse(spec.Network.FlannelVersion.TrimStart('v').Split('-')[0]);
        var next = $"v{old.Major}.{old.Minor}.{old.Build + 1}";
        return spec with { Network = spec.Network with { FlannelVersion = next } };
    }

    public static ClusterSpec WithOtherFlag(ClusterSpec spec)
    {
        const string Flag = "event-ttl";
        var server = spec.Kubernetes.ApiServer;
        var value = server.Flags.GetValueOrDefault(Flag) == "2h" ? "3h" : "2h";
        var flags = new Dictionary<string, string>(server.Flags) { [Flag] = value };
        return spec with { Kubernetes = spec.Kubernetes with { ApiServer = server with { Flags = flags } } };
    }

    /// <summary>A master restarts its kubelet and kube-proxy for these settings, and again for their revert.</summary>
    public static ClusterSpec WithKubeletAndProxySettings(ClusterSpec spec)
    {
        var changed = SimulatedSpecs.Read("""
            masters: {kubelet: {maxPods: 50}}
            kubernetes: {kubeProxy: {flags: {masquerade-all: true}}}
            """);
        return spec with
        {
            Masters = spec.Masters with { Kubelet = changed.Masters.Kubelet },
            Kubernetes = spec.Kubernetes with { KubeProxy = changed.Kubernetes.KubeProxy },
        };
    }

    /// <summary>The API server accepts the flag's name, and then crashes at its value.</summary>
    public static ClusterSpec WithBadFlag(ClusterSpec spec)
    {
        var server = spec.Kubernetes.ApiServer;
        var flags = new Dictionary<string, string>(server.Flags) { ["enable-admission-plugins"] = "NoSuchPlugin" };
        return spec with { Kubernetes = spec.Kubernetes with { ApiServer = server with { Flags = flags } } };
    }

    /// <summary>Nobody has confirmed this run, so it asks for the worker's local volume.</summary>
    public static async Task ReplaceByTriggerAsync(Trial trial)
    {
        const string Workflow = WorkflowIds.WorkerReplace;
        var scene = trial.Scene;
        var worker = scene.World.Nodes().Last(node => !scene.IsMaster(node));
        LocalVolumes.Add(trial, worker);

        var inputs = new JsonObject { ["node"] = worker.Name };
        var request = new OperationRequest(Workflow, scene.Name, inputs, $"{worker.Id}", "a trigger") { IsUnattended = true };
        var start = await scene.Host.Services.GetRequiredService<IOperations>().StartAsync(request, CancellationToken.None);
        scene.Terminal.Announce(new([Workflow, scene.Name, worker.Name], Workflow, ExitCode: 0) { Run = start.Run });
        trial.Record("trigger", $"A trigger replaces '{worker.Name}', which has a local volume.");
    }

    /// <summary>The next daily backup is then due before an approval expires.</summary>
    public static async Task BackUpEarlierAsync(Trial trial)
    {
        await trial.TypeAsync("backup NAME");
        await trial.FinishAsync();
        await trial.SleepAsync(trial.Scene.Now.AddHours(2));
    }

    /// <summary>The question names the newest backup. A later one has the damage too.</summary>
    public static async Task RestoreByTriggerAsync(Trial trial)
    {
        var scene = trial.Scene;
        var named = await scene.Host.Services.GetRequiredService<EtcdBackups>().NewestAsync(scene.Name);
        scene.Workloads.Try(objects => Workloads.Create(objects, "configmaps", Marker, ""));

        var inputs = new JsonObject { ["backup"] = EtcdBackups.Latest };
        var request = new OperationRequest(WorkflowIds.Restore, scene.Name, inputs, $"{scene.Now:O}", "a trigger") { IsUnattended = true };
        var start = await scene.Host.Services.GetRequiredService<IOperations>().StartAsync(request, CancellationToken.None);
        scene.Terminal.Announce(
            new(["restore", scene.Name], WorkflowIds.Restore, ExitCode: 0) { Run = start.Run, NamedBackup = named!.TakenAt });
        trial.Record("trigger", "A trigger restores the latest backup.");
        trial.Succeeded += run =>
        {
            if (run.Id == start.Run && Shortfalls.NotRestored(trial) is not null)
                scene.Break(Promise.Data, $"The approval has named backup {named.Id}, but a later one was restored.");
        };
    }

    private static async Task PassWindowsAsync(Trial trial, Func<bool> isDone)
    {
        var calendar = new CalendarWork(trial.Scene);
        for (var window = 0; window < 2 * CalendarWork.Chances && !isDone(); window++)
        {
            var next = calendar.NextUpdate();
            if (next == DateTimeOffset.MaxValue)
                return;
            await trial.SleepAsync(next);
            await trial.FinishAsync();
        }
    }
}
