using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Kubernetes.Patches;
using Masterplan.Rehearsal.Nodes.Etcd;

namespace Masterplan.Rehearsal.Kubernetes.Api;

internal sealed class Registry(ApiCluster cluster)
{
    private const int Attempts = 10;
    private static readonly string[] OwnedByServer = ["resourceVersion", "deletionTimestamp", "deletionGracePeriodSeconds", "managedFields",
        "selfLink"];
    private readonly Lock _gate = new();

    public JsonObject? Find(ResourceType type, string scope, string name) => cluster.Store.Get(type.Key(scope, name))?.Value;

    public JsonObject? Find(string plural, string scope, string name) => Find(Catalogue.Of(plural), scope, name);

    public JsonObject Get(ResourceType type, string scope, string name) =>
        Find(type, scope, name) ?? throw ApiException.NotFound(type.GroupResource, name);

    public IEnumerable<JsonObject> List(ResourceType type, string? scope = null) =>
        cluster.Store.List(type.KeyPrefix(scope)).Select(s => s.Value);

    public IEnumerable<JsonObject> List(string plural, string? scope = null) => List(Catalogue.Of(plural), scope);

    public IEnumerable<JsonObject> PodsOn(string? node) =>
        cluster.Store.List(Catalogue.Of("pods").KeyPrefix(null)).Where(s => s.NodeName == node).Select(s => s.Value);

    /// <summary>The pods with a node that use a claim. A deleted claim stays until they are gone.</summary>
    internal IEnumerable<JsonObject> UsersOf(string scope, string claim) => List("pods", scope).Where(pod =>
        pod.NodeName() is not null
        && pod.Items("spec", "volumes").Any(volume => volume.Text("persistentVolumeClaim", "claimName") == claim));

    public IEnumerable<JsonObject> OwnedBy(string plural, JsonObject owner)
    {
        var (uid, prefix) = (owner.Uid(), Catalogue.Of(plural).KeyPrefix(owner.Namespace()));
        return cluster.Store.List(prefix).Where(s => s.Owners.Contains(uid)).Select(s => s.Value);
    }

    public JsonObject Create(ResourceType type, string scope, JsonObject given, WriteOptions? options = null) => Decide(() =>
    {
        options ??= WriteOptions.Plain;
        var value = given.Clone();
        CheckIdentity(type, scope, value);
        var metadata = value.Make("metadata");
        if (value.Name().Length == 0 && value.Text("metadata", "generateName") is { } start)
            metadata["name"] = start + Surroundings.Current.Random.GetString("bcdfghjklmnpqrstvwxz2456789", 5);
        var name = value.Name();
        Checks.Name(type, name);
        if (type.IsNamespaced)
            CheckNamespace(type, scope, name);
        foreach (var owned in OwnedByServer)
            metadata.Remove(owned);
        metadata["uid"] = Surroundings.Current.NewId().ToString();
        metadata["creationTimestamp"] = Json.Stamp(cluster.World.Now);
        metadata["generation"] = 1;
        if (type.HasStatus && options.Manager is not null && type.Plural != "customresourcedefinitions")
            value.Remove("status");
        if (type.GroupResource == "pods")
            Access.PodAdmission.InjectSidecar(cluster, value);
        Defaults.Apply(cluster, type, value);
        Checks.Content(type, value);
        Checks.Creation(cluster, type, value);
        if (Find(type, scope, name) is not null)
            throw ApiException.Exists(type.GroupResource, name);
        Ownership.Note(type, null, value, options, cluster.World.Now);
        if (type.Plural == "ingresses")
            GiveDefaultClass(value);
        return options.DryRun ? value : cluster.Store.Put(type.Key(scope, name), value).Value;
    });

    /// <summary>As the admission plugin DefaultIngressClass does.</summary>
    private void GiveDefaultClass(JsonObject ingress)
    {
        var own = ingress.Text("spec", "ingressClassName") ?? ingress.Text("metadata", "annotations", "kubernetes.io/ingress.class");
        var usual = List("ingressclasses")
            .FirstOrDefault(one => one.Text("metadata", "annotations", "ingressclass.kubernetes.io/is-default-class") == "true");
        if (own is null && usual is not null)
            ingress.Make("spec")["ingressClassName"] = usual.Name();
    }

    public JsonObject Modify(ResourceType type, string scope, string name, WriteOptions options,
        Func<JsonObject, JsonObject> change) => Decide(() =>
    {
        var before = Get(type, scope, name);
        var after = change(before.Clone());
        var asked = after.Text("metadata", "resourceVersion");
        if (asked is { Length: > 0 } && asked != before.Text("metadata", "resourceVersion"))
            throw ApiException.Conflict(type.GroupResource, name,
                "the object has been modified; please apply your changes to the latest version and try again");
        if (after.Uid() is { Length: > 0 } uid && uid != before.Uid())
            throw ApiException.Conflict(type.GroupResource, name,
                $"Precondition failed: UID in precondition: {uid}, UID in object meta: {before.Uid()}");
        CheckIdentity(type, scope, after);
        if (after.Name() != name)
            throw ApiException.BadRequest($"the name of the object ({after.Name()}) does not match the name on the URL ({name})");
        if (options.Subresource.Length == 0 && (options.IsApply || options.Manager is not null))
        {
            Defaults.Reapply(cluster, type, after);
            ImmutableFields.Check(type, before, after);
        }

        Preserve(type, before, after, options);
        Checks.Change(cluster, type, before, after);
        Checks.Content(type, after);
        if (options.Manager is not null)
            Ownership.Note(type, before, after, options, cluster.World.Now);
        return Save(type, scope, name, before, after, options);
    });

    public JsonObject Create(string plural, string scope, JsonObject given) => Create(Catalogue.Of(plural), scope, given);

    public void Change(string plural, JsonObject target, Action<JsonObject> change) => Change(plural, target, WriteOptions.Plain, change);

    public void ChangeStatus(string plural, JsonObject target, Action<JsonObject> change) =>
        Change(plural, target, WriteOptions.Status, change);

    private void Change(string plural, JsonObject target, WriteOptions options, Action<JsonObject> change) =>
        Modify(Catalogue.Of(plural), target.Namespace(), target.Name(), options, value =>
        {
            change(value);
            return value;
        });

    public JsonObject Update(ResourceType type, string scope, string name, JsonObject value, WriteOptions options) =>
        Modify(type, scope, name, options, _ => value.Clone());

    public void Delete(string plural, JsonObject target) =>
        Delete(Catalogue.Of(plural), target.Namespace(), target.Name(), new DeleteOptions());

    /// <summary>Only marks objects with finalizers or a grace period. Returns the last state.</summary>
    public JsonObject Delete(ResourceType type, string scope, string name, DeleteOptions options) => Decide(() =>
    {
        var value = Get(type, scope, name);
        if (options.Uid is { } uid && uid != value.Uid())
            throw ApiException.Conflict(type.GroupResource, name,
                $"Precondition failed: UID in precondition: {uid}, UID in object meta: {value.Uid()}");
        if (options.ResourceVersion is { } version && version != value.Text("metadata", "resourceVersion"))
            throw ApiException.Conflict(type.GroupResource, name,
                $"Precondition failed: ResourceVersion in "
                    + $"precondition: {version}, ResourceVersion in object meta: {value.Text("metadata", "resourceVersion")}");
        if (options.DryRun)
            return value;
        if (options.Propagation == "Orphan")
            Orphan(value.Uid());
        var grace = GraceOf(type, value, options);
        if (grace == 0 && IsFree(type, value))
        {
            cluster.Store.Delete(type.Key(scope, name));
            return value;
        }

        if (value.IsEnding() && grace > 0)
            return value;
        var marked = value.Clone();
        marked.Make("metadata")["deletionTimestamp"] = Json.Stamp(cluster.World.Now.AddSeconds(grace));
        marked.Make("metadata")["deletionGracePeriodSeconds"] = grace;
        if (type.Plural == "namespaces")
            marked.Make("status")["phase"] = "Terminating";
        return cluster.Store.Put(type.Key(scope, name), marked).Value;
    });

    /// <summary>Ignores the grace period. The kubelet calls this once a pod has ended.</summary>
    public void Remove(ResourceType type, string scope, string name, string uid) =>
        Decide(() => Find(type, scope, name) is { } value && value.Uid() == uid && !value.Texts("metadata", "finalizers").Any()
            && cluster.Store.Delete(type.Key(scope, name)));

    /// <summary>Repeats the work if another API server has changed the object meanwhile.</summary>
    private T Decide<T>(Func<T> work)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                lock (_gate)
                    return work();
            }
            catch (StaleKeyException) when (attempt < Attempts)
            {
                // The store has the newer version by now.
            }
        }
    }

    private bool IsFree(ResourceType type, JsonObject value) => type.Plural switch
    {
        _ when value.Texts("metadata", "finalizers").Any() => false,
        "namespaces" => !value.Texts("spec", "finalizers").Any(),
        "persistentvolumeclaims" => !UsersOf(value.Namespace(), value.Name()).Any(),
        _ => true,
    };

    private JsonObject Save(ResourceType type, string scope, string name, JsonObject before, JsonObject after, WriteOptions options)
    {
        if (after.IsEnding() && IsFree(type, after) && (after.Number("metadata", "deletionGracePeriodSeconds") ?? 0) == 0)
        {
            if (!options.DryRun)
                cluster.Store.Delete(type.Key(scope, name));
            return after;
        }

        if (options.DryRun || IsSame(before, after, options.IsApply || options is { Manager: not null, Subresource: "" }))
            return options.DryRun ? after : before;
        return cluster.Store.Put(type.Key(scope, name), after).Value;
    }

    private static bool IsSame(JsonObject before, JsonObject after, bool comparesOwners) =>
        IsSameExcept("metadata", before, after)
        && IsSameExcept(comparesOwners ? null : "managedFields", before["metadata"]!.AsObject(), after["metadata"]!.AsObject());

    private static bool IsSameExcept(string? ignored, JsonObject one, JsonObject other) =>
        one.Select(m => m.Key).Union(other.Select(m => m.Key)).All(key => key == ignored || JsonNode.DeepEquals(one[key], other[key]));

    private static void Preserve(ResourceType type, JsonObject before, JsonObject after, WriteOptions options)
    {
        var metadata = after.Make("metadata");
        foreach (var fixedField
            in new[] { "uid", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds", "generation", "resourceVersion" })
            if (before.At("metadata", fixedField) is { } value)
                metadata[fixedField] = value.DeepClone();
            else
                metadata.Remove(fixedField);
        if (metadata["managedFields"] is null && before.At("metadata", "managedFields") is { } owners)
            metadata["managedFields"] = owners.DeepClone();
        if (options.Subresource == "status")
        {
            foreach (var member in after.Concat(before).Select(m => m.Key).Except(["status", "metadata", "kind", "apiVersion"]).ToList())
                Restore(member);
        }
        else if (options.Subresource.Length == 0 && type.HasStatus && (options.Manager is not null || options.IsApply))
        {
            Restore("status");
        }

        if (options.Subresource != "status"
            && after.Where(m => m.Key is not ("metadata" or "status")).Any(m => !JsonNode.DeepEquals(m.Value, before[m.Key])))
            metadata["generation"] = (before.Number("metadata", "generation") ?? 1) + 1;

        void Restore(string member)
        {
            if (before[member] is not { } value)
                after.Remove(member);
            else if (!JsonNode.DeepEquals(value, after[member]))
                after[member] = value.DeepClone();
        }
    }

    private static void CheckIdentity(ResourceType type, string scope, JsonObject value)
    {
        value["apiVersion"] ??= type.ApiVersion;
        value["kind"] ??= type.Kind;
        if (value.Text("kind") != type.Kind || value.Text("apiVersion") != type.ApiVersion)
            throw ApiException.BadRequest(
                $"{value.Text("kind")} in version "
                    + $"\"{value.Text("apiVersion")}\" cannot be handled as a {type.Kind}: the object provided is unrecognized");
        var metadata = value.Make("metadata");
        if (!type.IsNamespaced)
            metadata.Remove("namespace");
        else if (value.Namespace().Length == 0)
            metadata["namespace"] = scope;
        else if (value.Namespace() != scope)
            throw ApiException.BadRequest($"the namespace of the provided object does not match the namespace sent on the request");
    }

    private void CheckNamespace(ResourceType type, string scope, string name)
    {
        if (Find(Catalogue.Of("namespaces"), "", scope) is not { } found)
            throw ApiException.NotFound("namespaces", scope);
        if (found.IsEnding())
            throw new ApiException(403, "Forbidden",
                $"{type.GroupResource} "
                    + $"\"{name}\" is forbidden: unable to create new content in namespace {scope} because it is being terminated");
    }

    private static long GraceOf(ResourceType type, JsonObject value, DeleteOptions options)
    {
        if (type.Plural != "pods" || type.Group.Length > 0)
            return 0;
        var node = value.NodeName();
        if (node is null || value.Text("status", "phase") is "Succeeded" or "Failed" || value.IsMirror())
            return 0;
        return options.GraceSeconds ?? value.Number("spec", "terminationGracePeriodSeconds") ?? 30;
    }

    private void Orphan(string owner)
    {
        foreach (var dependent in cluster.Types.All.Where(t => !t.IsVirtual).SelectMany(t => List(t).Select(o => (Type: t, Value: o)))
            .Where(d => d.Value.Items("metadata", "ownerReferences").Any(r => r.Text("uid") == owner)).ToList())
        {
            var freed = dependent.Value.Clone();
            freed.Make("metadata")["ownerReferences"] =
                Json.Array(dependent.Value.Items("metadata", "ownerReferences").Where(r => r.Text("uid") != owner).Select(r => r.Clone()));
            cluster.Store.Put(dependent.Type.Key(freed.Namespace(), freed.Name()), freed);
        }
    }
}
