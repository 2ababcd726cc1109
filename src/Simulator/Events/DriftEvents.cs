using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>People change things that Masterplan owns, in the portal and with kubectl.</summary>
internal static class DriftEvents
{
    private const string Bindings = "clusterrolebindings";
    private const string Binding = "system:coredns";

    public static IReadOnlyList<EventKind> All { get; } =
    [
        new("address-detached", DetachAsync) { Steps = 1 },
        new("binding-deleted", DeleteBinding) { Steps = 1 },
    ];

    /// <summary>Beside a run, a difference may be that run's work.</summary>
    public static IEnumerable<Illness> Illnesses(Scene scene)
    {
        if (scene.Runs.Workflows.Count > 0)
            yield break;

        var isCloudReadable = !scene.Internet.IsCloudAway
            && !scene.World.World.Faults.IsOn(FaultNames.Api5xx);
        var masters = Masters(scene).ToLookup(master => scene.World.HasElasticIp(master.Id));
        if (isCloudReadable && masters.Count > 1)
            yield return new(
                "cloud/elastic-ip/api", $"'{masters[false].First().Name}' lacks the API's elastic IP");

        var hasDns = scene.Plan.Spec.AddOns.CoreDns
            && Find(scene, "deployments", "kube-system", "coredns") is not null;
        if (hasDns && Find(scene, Bindings, "", Binding) is null)
            yield return new("objects/coredns", "CoreDNS lacks its role binding");
    }

    private static JsonObject? Find(Scene scene, string plural, string space, string name) =>
        scene.World.Cluster?.Objects.Find(plural, space, name);

    private static IEnumerable<NodeState> Masters(Scene scene) =>
        from node in scene.World.Nodes()
        where scene.Plan.Spec.Access.ApiElasticIp && scene.IsPlanned(node)
        where scene.IsMaster(node) && scene.IsWell(node)
        select node;

    private static string? DeleteBinding(Scene scene, Random random) =>
        scene.Workloads.Delete(Bindings, Binding) ? "A person deletes the role binding of CoreDNS." : null;

    private static async Task<string?> DetachAsync(Scene scene, Random random)
    {
        var masters = Masters(scene).Where(master => scene.World.HasElasticIp(master.Id)).ToList();
        if (masters.Count < 3)
            return null;

        var master = random.OneOf(masters);
        var isDetached = await scene.Portal.TryAsync(async api =>
        {
            foreach (var address in (await api.Instances.GetAsync(master.Id)).ElasticIps)
                await api.ElasticIps.DetachAsync(address.Id, master.Id);
        });
        return isDetached ? $"A person detaches the API's elastic IP from '{master.Name}'." : null;
    }
}
