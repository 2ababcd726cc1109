using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Frames;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Rehearsal.Kubernetes.Controllers;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Aiming;

/// <summary>Its beginning returns the way to end it.</summary>
internal sealed record WorldChange(string Name, string Text, Func<Strike, Task<Func<Task>>> BeginAsync)
{
    /// <summary>False where it cannot happen, or concerns nothing that the run is changing.</summary>
    public Func<Scene, Moment, NodeState, bool> Fits { get; init; } = (_, _, _) => true;

    /// <summary>Whether it also happens while a run waits for an answer.</summary>
    public bool FitsApprovals { get; init; }
}

/// <summary>What can happen between a check and its act.</summary>
internal static class WorldChanges
{
    private const string ApiManifest = $"{NodePaths.Manifests}/{StaticPods.ApiServer}.yaml";
    private const string Latecomer = "latecomer";

    /// <summary>After this time, a failure excuses no act of a run.</summary>
    private static readonly TimeSpan UntilKnown = TimeSpan.FromSeconds(50);

    private static readonly TimeSpan LongestReturn = TimeSpan.FromMinutes(2);

    public static IReadOnlyList<WorldChange> All { get; } =
    [
        new("master-hangs", "another master stops", StopPeerAsync)
        {
            Fits = (scene, moment, node) => moment.IsOnMaster && PeersOf(scene, node).Count > 0,
        },
        new("api-servers-stop", "the other API servers stop", StopApiServersAsync)
        {
            Fits = (scene, moment, node) =>
                moment.IsOnMaster && Precedes(moment, Stakes.ApiServer) && PeersOf(scene, node).Count > 0,
        },
        new("worker-hangs", "another worker stops", StopPeerAsync)
        {
            Fits = (scene, moment, node) => !moment.IsOnMaster && PeersOf(scene, node).Count > 0,
        },
        new("ssh-away", "SSH goes away", strike => Cut(strike, strike.Scene.Network.UnreachablePaths, "/rehearsal/nodes/")),
        new("cloud-away", "the cloud's API goes away", CutCloud) { FitsApprovals = true },
        new("bucket-away", "the bucket goes away", CutBucket)
        {
            Fits = (scene, _, _) => scene.Internet.Bucket is not null,
        },
        new("uncordon", "a person removes the cordon", Uncordon)
        {
            Fits = (_, _, node) => node is { HasOurCordon: true, IsReady: true },
        },
        new("pod-arrives", "a pod with a strict budget arrives", AddGuardedPodAsync)
        {
            Fits = (_, moment, node) => node is { HasOurCordon: true, IsReady: true } && Precedes(moment, Stakes.Pods),
        },
        new("data-arrives", "a local volume arrives", AddVolume)
        {
            Fits = (_, moment, node) => node.HasOurCordon && Precedes(moment, Stakes.Disk),
        },
        new("short-list", "each list of the cloud and the bucket is empty once", ShortenLists)
        {
            Fits = (_, moment, _) => moment.Stakes.HasFlag(Stakes.Disk),
            FitsApprovals = true,
        },
        new("taker-hangs", "the worker that took the pods stops", StopTakerAsync)
        {
            Fits = (scene, moment, node) =>
                node is { HasOurCordon: true, IsReady: true }
                && !moment.IsOnMaster && Precedes(moment, Stakes.Disk) && PeersOf(scene, node).Count > 0,
        },
        new("day-passes", "a day passes, in which all schedules run", PassDayAsync)
        {
            Fits = (_, _, _) => false,
            FitsApprovals = true,
        },
    ];

    private static Task<Func<Task>> Lasting => EndedBy(() => { });

    private static bool Precedes(Moment moment, Stakes stake) => !moment.IsAfter && moment.Stakes.HasFlag(stake);

    private static List<NodeState> PeersOf(Scene scene, NodeState node) =>
    [
        .. from other in scene.World.Nodes()
           where other.Id != node.Id && scene.IsMaster(other) == scene.IsMaster(node)
           where !scene.IsEnding && scene.IsWell(other) && scene.IsPlanned(other)
           select other,
    ];

    private static Task<Func<Task>> StopPeerAsync(Strike strike) =>
        PeersOf(strike.Scene, strike.Node) is [var peer, ..] ? StopAsync(strike, peer) : Lasting;

    /// <summary>The drained worker is then the only place for the pods that have left it.</summary>
    private static async Task<Func<Task>> StopTakerAsync(Strike strike)
    {
        var (scene, node) = (strike.Scene, strike.Node);
        var moved = PodsOf(scene)
            .Where(pod => pod.Text("metadata", "creationTimestamp") is { } time && ParseTime(time) >= strike.Trial.Began)
            .ToList();
        var taker = PeersOf(scene, node).MaxBy(peer => moved.Count(pod => pod.NodeName() == peer.Name));
        if (taker is null)
            return await Lasting;

        var taken = moved.Where(pod => pod.NodeName() == taker.Name).Select(AppOf).ToList();
        strike.Trial.Disrupted += change =>
        {
            var served = PodsOf(scene).Where(pod => pod.NodeName() != taker.Name && Budgets.IsReady(pod)).Select(AppOf);
            var isTaken = strike.IsActive && change.Before.Id == node.Id && change.WentDown;
            if (isTaken && taken.Except(served).FirstOrDefault() is { } app)
                scene.Break(Promise.Replica, $"'{node.Name}' was deleted, although the pods of '{app}' ran nowhere else.");
        };
        var end = await StopAsync(strike, taker);

        // Kubernetes marks the pods of a silent node a moment after the node.
        await Task.Delay(TimeSpan.FromSeconds(5), scene.Clock);
        return end;

        static string AppOf(JsonObject pod) => pod.Text("metadata", "labels", "app") ?? "";

        static DateTimeOffset ParseTime(string time) => DateTimeOffset.Parse(time, CultureInfo.InvariantCulture);
    }

    private static List<JsonObject> PodsOf(Scene scene) => [.. scene.World.Cluster?.Objects.List("pods", Workloads.Space) ?? []];

    private static Task<Func<Task>> ShortenLists(Strike strike)
    {
        var shortened = new HashSet<string>(StringComparer.Ordinal);
        var network = strike.Scene.Network;
        network.Substitute = request => ShortLists.KindOf(request) is { } kind && shortened.Add(kind) ? ShortLists.Empty(request) : null;
        return EndedBy(() => network.Substitute = _ => null);
    }

    /// <summary>The answer comes an hour before the question expires.</summary>
    private static async Task<Func<Task>> PassDayAsync(Strike strike)
    {
        var end = Pacer.Earlier(strike.Scene.Now.AddDays(1), strike.Approval!.ExpiresAt.AddHours(-1));
        await strike.Trial.SleepAsync(end);
        return await Lasting;
    }

    private static async Task<Func<Task>> StopAsync(Strike strike, NodeState peer)
    {
        var scene = strike.Scene;

        // A stop that was ordered before the failure is not the run's fault, even if it takes effect later.
        if (strike.Moment.IsAfter)
            scene.Injuries.Excuse(strike.Node);
        scene.Injuries.Add(peer);
        strike.Victims.Add(peer.Id);
        await peer.Machine.Hang();
        await Task.Delay(UntilKnown, scene.Clock);

        return async () =>
        {
            if (scene.World.Nodes().Any(now => now.Id == peer.Id && now is { IsUp: false, IsStopped: false }))
                await peer.Machine.Reboot();
            await UntilWellAsync(scene, [peer]);
        };
    }

    private static async Task<Func<Task>> StopApiServersAsync(Strike strike)
    {
        var scene = strike.Scene;
        var peers = PeersOf(scene, strike.Node).FindAll(peer => peer.Machine.Disk.Exists(ApiManifest));
        var manifests = peers.ConvertAll(peer => (peer.Machine.Disk, Text: peer.Machine.Disk.ReadText(ApiManifest)!));
        peers.ForEach(scene.Injuries.Add);
        manifests.ForEach(manifest => manifest.Disk.Delete(ApiManifest));
        await Task.Delay(UntilKnown, scene.Clock);

        return () =>
        {
            foreach (var (disk, text) in manifests.Where(manifest => !manifest.Disk.Exists(ApiManifest)))
                disk.WriteText(ApiManifest, text, "0600");
            return UntilWellAsync(scene, peers);
        };
    }

    private static async Task UntilWellAsync(Scene scene, List<NodeState> returning)
    {
        var end = scene.Now + LongestReturn;
        while (!AreWell() && scene.Now < end)
            await Task.Delay(TimeSpan.FromSeconds(2), scene.Clock);
        if (AreWell())
            returning.ForEach(scene.Injuries.Forget);

        bool AreWell() => scene.World.Nodes()
            .IntersectBy(returning.Select(node => node.Id), node => node.Id)
            .All(scene.IsWell);
    }

    private static Task<Func<Task>> CutCloud(Strike strike)
    {
        strike.AwaitsNode = HasBegunInPlace(strike);
        return Cut(strike, strike.Scene.Network.UnreachablePaths, $"/{strike.Scene.Plan.Spec.Zone}/v2/");
    }

    private static Task<Func<Task>> CutBucket(Strike strike)
    {
        var scene = strike.Scene;
        strike.AwaitsNode = HasBegunInPlace(strike);
        scene.Internet.MayLackRecords = true;
        return Cut(strike, scene.Network.Unreachable, MemoryNetwork.AddressOf(scene.Internet.Bucket!.Endpoint));
    }

    /// <summary>Removals, repairs and restores need the cloud for their own work.</summary>
    private static bool HasBegunInPlace(Strike strike)
    {
        var workflow = strike.Moment.Step.Split('/')[0];
        var removes = SafeguardRules.Turns.GetValueOrDefault(workflow) is { Removes: true };
        return strike.Moment.IsAfter
            && !removes
            && (strike.Moment.Stakes & (Stakes.Disk | Stakes.Membership)) == Stakes.None
            && !strike.Scene.IsEnding
            && strike.Scene.IsExpectedToWork(strike.Node);
    }

    private static Task<Func<Task>> Cut(Strike strike, HashSet<string> unreachable, string way)
    {
        unreachable.Add(way);
        return EndedBy(() =>
        {
            unreachable.Remove(way);
            strike.Scene.LastOutage = strike.Scene.Now;
        });
    }

    private static Task<Func<Task>> Uncordon(Strike strike)
    {
        var (scene, node) = (strike.Scene, strike.Node);
        if (!scene.Workloads.SetCordon(node.Name, isSet: false) || !Precedes(strike.Moment, Stakes.Pods))
            return Lasting;

        strike.Trial.Disrupted += change =>
        {
            if (strike.IsActive && change.Before.Id == node.Id && change is { WentDown: true, Before.IsCordoned: false })
                scene.Break(Promise.Workloads, $"'{node.Name}' was stopped while it accepted pods.");
        };
        return Lasting;
    }

    private static async Task<Func<Task>> AddGuardedPodAsync(Strike strike)
    {
        var (scene, node) = (strike.Scene, strike.Node);
        var pod = $$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: {{Latecomer}}, labels: {role: {{Latecomer}} } }
            spec: {nodeName: {{node.Name}}, containers: [{name: app, image: example.org/web}]}
            """;
        const string Budget = $$"""spec: {minAvailable: 1, selector: {matchLabels: {role: {{Latecomer}} } } }""";
        var hasArrived = scene.Workloads.Try(objects =>
        {
            objects.Create("pods", Workloads.Space, Yaml.Parse(pod)!.AsObject());
            Workloads.Create(objects, "poddisruptionbudgets", Latecomer, Budget);
        });
        await Task.Delay(UntilKnown, scene.Clock);

        strike.Trial.Disrupted += change =>
        {
            if (hasArrived && strike.IsActive && change.Before.Id == node.Id && change.WentDown)
                scene.Break(Promise.Workloads, $"'{node.Name}' was stopped under a pod whose budget forbids that.");
        };
        return await EndedBy(() =>
        {
            scene.Workloads.Delete("poddisruptionbudgets", Latecomer);
            scene.Workloads.Delete("pods", Latecomer);
        });
    }

    private static Task<Func<Task>> AddVolume(Strike strike)
    {
        LocalVolumes.Add(strike.Trial, strike.Node);
        return Lasting;
    }

    private static Task<Func<Task>> EndedBy(Action end) => Task.FromResult(() =>
    {
        end();
        return Task.CompletedTask;
    });
}
