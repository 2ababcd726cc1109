using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Simulator.Events;

/// <summary>Things happen outside the cluster: releases, outages, and crashes of the host.</summary>
internal static class OutsideEvents
{
    public static EventKind PatchAppears { get; } = new("patch-appears", PublishPatch)
    {
        Steps = 80, WaitsForWindow = true, IsOutside = true,
        Related =
            ["bucket-away", "bad-version", "portal-stop-worker", "worker-hangs", "application-fails", "host-killed"],
    };

    public static IReadOnlyList<EventKind> All { get; } =
    [
        PatchAppears,
        new("bad-version", SpoilVersions) { Moment = 0 },
        new("bucket-away", CutBucket) { IsOutside = true, Moment = 0 },
        new("cloud-away", CutCloud) { IsOutside = true },
        Faulting("cloud-flaky", "The cloud's API fails some calls, and loses some answers",
            FaultNames.Api5xx, FaultNames.LostResponse),
        Faulting("storage-quota", "The account's quota of volumes and snapshots runs out", FaultNames.StorageQuota),
        Faulting("quota", "The account's quota of instances runs out", FaultNames.Quota) with
        {
            Moment = PlannedEvent.Before,
        },
        new("host-killed", KillHostAsync) { NeedsHost = true, IsOutside = true },
    ];

    private static string Words(TimeSpan time) =>
        time.TotalMinutes < 120 ? $"{time.TotalMinutes:0} min" : $"{time.TotalHours:0} h";

    private static string PublishPatch(Scene scene, Random random)
    {
        var patch = scene.Internet.Releases.Publish(scene.Version.Minor);
        return $"Kubernetes {patch} is released.";
    }

    /// <summary>The newest releases that no node runs yet have a defect.</summary>
    private static string? SpoilVersions(Scene scene, Random random)
    {
        var (current, releases) = (scene.Version, scene.Internet.Releases);
        var versions = new[] { releases.Newest(current.Minor), releases.Newest(current.Minor + 1) }
            .Where(version => version > current && SupportedVersions.Has(version))
            .Select(version => $"{version}")
            .Except(scene.World.Nodes().Select(node => node.Kubelet ?? ""))
            .ToList();
        if (versions.Count == 0)
            return null;
        var names = string.Join(" and ", versions);
        if (scene.History.Spec.Health.Http.Count > 0 && random.Chance(0.5))
        {
            scene.Internet.VersionsThatBreakShop.UnionWith(versions);
            return $"The application does not work with {names}.";
        }

        scene.Injuries.BadKubelets.UnionWith(versions);
        return $"The kubelets of {names} crash on workers after some minutes.";
    }

    private static string? CutBucket(Scene scene, Random random)
    {
        if (scene.Internet.Bucket is not { } bucket)
            return null;

        scene.Internet.MayLackRecords = true;
        return Cut(scene, "The bucket", bucket.Endpoint, random.Minutes(20, 600));
    }

    private static string? CutCloud(Scene scene, Random random) =>
        Cut(scene, "The cloud's API", new(scene.World.Description.Endpoint), random.Minutes(2, 180));

    private static string? Cut(Scene scene, string subject, Uri server, TimeSpan time)
    {
        var address = MemoryNetwork.AddressOf(server);
        if (!scene.Network.Unreachable.Add(address))
            return null;
        scene.Agenda.After(time, () =>
        {
            if (scene.Internet.IsCloudAway)
                scene.LastOutage = scene.Now;
            scene.Network.Unreachable.Remove(address);
            scene.Story.Add("end", $"{subject} is back.");
        });
        return $"{subject} is away for {Words(time)}.";
    }

    private static EventKind Faulting(string name, string text, params string[] faults) =>
        new(name, (scene, random) =>
        {
            var (plan, time) = (scene.World.World.Faults, random.Minutes(10, 600));
            if (faults.Any(plan.IsOn))
                return null;
            Array.ForEach(faults, fault => plan.Set(fault, isOn: true));
            scene.Agenda.After(time, () =>
            {
                Array.ForEach(faults, fault => plan.Set(fault, isOn: false));
                scene.Story.Add("end", $"The fault '{name}' is over.");
            });
            return $"{text}, for {Words(time)}.";
        })
        { IsOutside = true };

    private static async Task<string?> KillHostAsync(Scene scene, Random random)
    {
        var time = random.Minutes(1, 60);
        await Task.Delay(TimeSpan.FromMilliseconds(random.Next(1000)), scene.Clock);
        var replaced = await KeyRingEvents.AdvanceAsync(scene, completes: time.Minutes % 3 != 0);
        await scene.Host.KillAsync();
        scene.Agenda.After(time, async () =>
        {
            await scene.Host.StartAsync();
            scene.LastOutage = scene.Now;
            scene.Story.Add("end", "The host starts again.");
            Checks.Outages.ExpectReport(scene, time);
        });
        return $"{replaced} The host is killed, and stays down for {Words(time)}.";
    }
}
