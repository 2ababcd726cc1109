using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>A number in an object's spec that a drain raises, with the entries of managedFields that owned it before.</summary>
internal sealed record RaisedField(string Path, string Uid, string Name, int From, int To, JsonArray Owners)
{
    public const string Replicas = "replicas";
    public const string Minimum = "minReplicas";
    public const string Maximum = "maxReplicas";

    /// <summary>A controller may write the object's status between a read and the patch.</summary>
    private const int Tries = 5;

    /// <summary>An autoscaler sets this number too, when it follows its raised minimum.</summary>
    public bool IsAutoscaled { get; init; }

    /// <summary>The changes that give a Deployment one more replica, in their order.</summary>
    public static IReadOnlyList<RaisedField> ForOneMore(Workload workload)
    {
        var space = workload.Id.Namespace;
        var wanted = workload.Replicas + 1;
        var replicas = Of(PathOf(workload.Id), workload.Deployment!, Replicas, wanted);
        if (workload.Autoscalers is not [var autoscaler])
            return [replicas];

        var path = ApiPath.Of<V2HorizontalPodAutoscaler>(space, Workload.NameOf(autoscaler));
        RaisedField[] limits = [Of(path, autoscaler, Maximum, wanted), Of(path, autoscaler, Minimum, wanted)];
        return [.. limits.Where(limit => limit.From < wanted), replicas with { IsAutoscaled = true }];
    }

    /// <summary>Null unless a drain was the last to set the Deployment's replicas. Their earlier owners are unknown.</summary>
    public static RaisedField? FindReplicas(WorkloadId id, JsonObject live)
    {
        if (FieldOwners.Managers(live, Replicas) is not [FieldOwners.Drain])
            return null;
        if ((int?)live["spec"]![Replicas] is not (> 1 and var raised))
            return null;

        return new(PathOf(id), UidOf(live), Replicas, raised - 1, raised, []);
    }

    /// <summary>Does nothing if somebody else has changed the number since it was read.</summary>
    public Task RaiseAsync(KubernetesApi api, CancellationToken cancellationToken) =>
        ChangeAsync(api, live => ValueOf(live) == From ? Setting(To) : null, cancellationToken);

    /// <summary>The field managers that have lowered the number again. Null if it is still raised.</summary>
    public async Task<IReadOnlyList<string>?> ResetByAsync(KubernetesApi api, CancellationToken cancellationToken)
    {
        var live = await ReadAsync(api, cancellationToken);
        if (live is null || ValueOf(live) >= To)
            return null;

        return FieldOwners.Managers(live, Name);
    }

    /// <summary>Leaves a number that somebody else has set since.</summary>
    public async Task RestoreAsync(KubernetesApi api, CancellationToken cancellationToken)
    {
        await ChangeAsync(api, live => IsOurs(live) ? Setting(From) : null, cancellationToken);

        // As long as a drain owns the field, a server-side apply with another number fails with a conflict.
        await ChangeAsync(api, HandBack, cancellationToken);
    }

    private static RaisedField Of(string path, JsonObject live, string name, int to)
    {
        var uid = UidOf(live);
        var current = (int?)live["spec"]![name] ?? 1;
        return new(path, uid, name, current, to, FieldOwners.Entries(live, name));
    }

    private static string PathOf(WorkloadId deployment) =>
        ApiPath.Of<V1Deployment>(deployment.Namespace, deployment.Name);

    private static string UidOf(JsonObject live) => $"{live["metadata"]!["uid"]}";

    private JsonObject? HandBack(JsonObject live)
    {
        var owners = ValueOf(live) == From ? Owners : [];
        return FieldOwners.HandBack(live, Name, owners);
    }

    private bool IsOurs(JsonObject live)
    {
        var isBelowMinimum = Name == Maximum && (int?)live["spec"]![Minimum] > From;
        var isOwned = IsAutoscaled || FieldOwners.Managers(live, Name).All(manager => manager == FieldOwners.Drain);
        return ValueOf(live) == To && isOwned && !isBelowMinimum;
    }

    private int ValueOf(JsonObject live) => (int?)live["spec"]![Name] ?? 1;

    private JsonObject Setting(int value) => new()
    {
        ["metadata"] = new JsonObject(),
        ["spec"] = new JsonObject { [Name] = value },
    };

    private async Task<JsonObject?> ReadAsync(KubernetesApi api, CancellationToken cancellationToken)
    {
        var live = await api.GetAsync(Path, cancellationToken);
        return live is not null && UidOf(live) == Uid ? live : null;
    }

    private async Task ChangeAsync(
        KubernetesApi api, Func<JsonObject, JsonObject?> decide, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < Tries; attempt++)
        {
            if (await ReadAsync(api, cancellationToken) is not { } live || decide(live) is not { } patch)
                return;

            patch["metadata"]!["resourceVersion"] = $"{live["metadata"]!["resourceVersion"]}";
            if (await api.TryPatchAsAsync(FieldOwners.Drain, Path, patch, cancellationToken))
                return;
        }

        var message = $"'{Path}' changed {Tries} times while its {Name} were being set.";
        throw new KubernetesException(message, isTransient: true);
    }
}

/// <summary>Reads and edits metadata.managedFields for one field of the spec.</summary>
internal static class FieldOwners
{
    public const string Drain = "masterplan-drain";

    private static readonly string[] Identity = ["manager", "operation", "subresource"];

    public static IReadOnlyList<string> Managers(JsonObject live, string field) =>
        [.. All(live).Where(entry => Owns(entry, field)).Select(entry => $"{entry["manager"]}")];

    /// <summary>Each is reduced to this field.</summary>
    public static JsonArray Entries(JsonObject live, string field)
    {
        var entries = All(live).Where(entry => Owns(entry, field) && !IsDrain(entry)).Select(Copy).ToList();
        foreach (var entry in entries)
        {
            var spec = new JsonObject { [$"f:{field}"] = new JsonObject() };
            entry["fieldsV1"] = new JsonObject { ["f:spec"] = spec };
        }

        return [.. entries];
    }

    /// <summary>The patch that gives the field from the drain to these owners. Null if the drain does not own it.</summary>
    public static JsonObject? HandBack(JsonObject live, string field, JsonArray owners)
    {
        var entries = All(live).Select(Copy).ToList();
        if (entries.Find(entry => IsDrain(entry) && Owns(entry, field)) is not { } own)
            return null;

        SpecOf(own).Remove($"f:{field}");
        if (SpecOf(own).All(member => member.Key == "."))
            entries.Remove(own);

        foreach (var owner in owners.OfType<JsonObject>())
        {
            if (entries.Find(entry => HaveSameIdentity(entry, owner)) is { } known)
                SpecOf(known)[$"f:{field}"] = new JsonObject();
            else
                entries.Add(Copy(owner));
        }

        return new() { ["metadata"] = new JsonObject { ["managedFields"] = new JsonArray([.. entries]) } };
    }

    private static IEnumerable<JsonObject> All(JsonObject live) =>
        (live["metadata"]?["managedFields"] as JsonArray ?? []).OfType<JsonObject>();

    private static bool IsDrain(JsonObject entry) => $"{entry["manager"]}" == Drain;

    private static bool HaveSameIdentity(JsonObject entry, JsonObject other) =>
        Identity.All(part => $"{entry[part]}" == $"{other[part]}");

    private static bool Owns(JsonObject entry, string field) =>
        entry["fieldsV1"]?["f:spec"]?[$"f:{field}"] is not null;

    private static JsonObject SpecOf(JsonObject entry) =>
        (entry["fieldsV1"]!["f:spec"] ??= new JsonObject()).AsObject();

    private static JsonObject Copy(JsonObject entry) => entry.DeepClone().AsObject();
}
