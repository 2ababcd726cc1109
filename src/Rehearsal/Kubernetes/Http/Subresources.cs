using Masterplan.Activities.Health.Usage;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Controllers;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Http;

internal sealed class Subresources(ApiServer server)
{
    private ApiCluster Cluster => server.Cluster;

    public static bool Serves(ResourceType type, string name) =>
        type.Subresources.Contains(name)
            && name is "eviction" or "scale" or "finalize" or "token" or "log" or "exec" or "attach" or "portforward";

    public async Task Serve(HttpContext context, ResourceType type, RequestInfo info, UserInfo user)
    {
        if (info.Subresource == "log" && KubeletLogs.Serves(server, info))
            return;
        if (info.Subresource == "exec" && context.Request.Query["command"] == EverydayCommands.Name)
        {
            KubeletLogs.Reach(server, Cluster.Objects.Get(type, info.Scope, info.Name), "create");
            return;
        }

        if (info.Subresource is "log" or "exec" or "attach" or "portforward")
            throw new ApiException(405, "MethodNotAllowed", "No container runs in this simulated cluster.");
        var body = await ResourceHandler.ReadBody(context) ?? [];
        var answer = info.Subresource switch
        {
            "eviction" => Evictions.Evict(Cluster, info.Scope, info.Name, body, ResourceHandler.OptionsOf(context, "").DryRun),
            "scale" => Scale(context, type, info, body),
            "token" => Token(info, NodeRestriction.Admit(Cluster.Objects, user, info.ToAccess(), body)),
            _ => Cluster.Objects.Update(type, info.Scope, info.Name, body, ResourceHandler.OptionsOf(context, "")),
        };
        await RequestHandler.Write(context, info.Verb == "create" ? 201 : 200, answer);
    }

    private JsonObject Scale(HttpContext context, ResourceType type, RequestInfo info, JsonObject body)
    {
        var live = Cluster.Objects.Get(type, info.Scope, info.Name);
        if (info.Verb is "update" or "patch" && body.Number("spec", "replicas") is { } replicas)
        {
            live = Cluster.Objects.Modify(type, info.Scope, info.Name, ResourceHandler.OptionsOf(context, "scale"), value =>
            {
                value.Make("spec")["replicas"] = replicas;
                return value;
            });
        }

        return Json.Of(
            ("kind", "Scale"),
            ("apiVersion", "autoscaling/v1"),
            ("metadata", Json.Of(("name", live.Name()), ("namespace", live.Namespace()), ("uid", live.Uid()),
                ("resourceVersion", live.Text("metadata", "resourceVersion")))),
            ("spec", Json.Of(("replicas", live.Number("spec", "replicas") ?? 1))),
            ("status", Json.Of(("replicas", live.Number("status", "replicas") ?? 0),
                ("selector", string.Join(',', live.Map("spec", "selector", "matchLabels").Select(l => $"{l.Key}={l.Value}"))))));
    }

    private JsonObject Token(RequestInfo info, JsonObject body)
    {
        var account = Cluster.Objects.Get(Catalogue.Of("serviceaccounts"), info.Scope, info.Name);
        var signer = server.TokenSigner ?? throw new ApiException(500, "InternalError", "no service account signing key");
        var life = TimeSpan.FromSeconds(body.Number("spec", "expirationSeconds") ?? 3600);
        var answer = body.Clone();
        answer["kind"] = "TokenRequest";
        answer["apiVersion"] = "authentication.k8s.io/v1";
        answer["status"] = Json.Of(
            ("token", ServiceAccountTokens.Issue(signer, server.Issuer, account, life, Cluster.World.Now)),
            ("expirationTimestamp", Json.Stamp(Cluster.World.Now + life)));
        return answer;
    }
}

internal static class Evictions
{
    public static JsonObject Evict(ApiCluster cluster, string scope, string name, JsonObject body, bool dryRun)
    {
        var pods = Catalogue.Of("pods");
        var pod = cluster.Objects.Get(pods, scope, name);
        var options = DeleteOptions.From(body["deleteOptions"]);
        options = options with { DryRun = options.DryRun || dryRun };
        var mayGo = pod.IsEnding() || pod.Text("status", "phase") is "Succeeded" or "Failed" or "Pending";
        var budgets = cluster.Objects.List("poddisruptionbudgets", scope)
            .Where(b => Selectors.Matches(b.At("spec", "selector"), pod)).ToList();
        if (budgets.Count > 1)
            throw new ApiException(500, "InternalError",
                "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.");
        if (!mayGo && budgets.Count == 1)
            CheckBudget(cluster, budgets[0], pod, options.DryRun);
        cluster.Objects.Delete(pods, scope, name, options);
        return ApiException.Success(201);
    }

    private static void CheckBudget(ApiCluster cluster, JsonObject budget, JsonObject pod, bool dryRun)
    {
        var count = Budgets.Count(cluster, budget);
        // Evicting an unready pod costs no healthy one (unhealthyPodEvictionPolicy: IfHealthyBudget, the default).
        if (!Budgets.IsReady(pod) && count.Desired > 0 && count.Current >= count.Desired)
            return;
        if (!Budgets.IsReady(pod) && budget.Text("spec", "unhealthyPodEvictionPolicy") == "AlwaysAllow")
            return;
        var held = !dryRun && cluster.World.Faults.IsOn(FaultNames.PdbBlocks) && cluster.Leaders.BlocksEvictions(budget);
        if (count.Allowed > 0 && !held)
            return;
        var needed = held ? count.Current : count.Desired;
        var why = $"The disruption budget {budget.Name()} needs {needed} healthy pods and has {count.Current} currently";
        throw new ApiException(429, "TooManyRequests", "Cannot evict pod as it would violate the pod's disruption budget.",
            Json.Of(("causes", new JsonArray(Json.Of(("reason", "DisruptionBudget"), ("message", why))))));
    }
}

internal static class Reviews
{
    public static JsonObject Answer(ApiServer server, ResourceType type, UserInfo user, JsonObject question)
    {
        var answer = question.Clone();
        answer["apiVersion"] = type.ApiVersion;
        answer["kind"] = type.Kind;
        answer["status"] = type.Kind switch
        {
            "TokenReview" => Token(server, question.Text("spec", "token") ?? ""),
            "SelfSubjectReview" => Json.Of(("userInfo", Describe(user))),
            "SelfSubjectAccessReview" => Access(server, user, question),
            "SelfSubjectRulesReview" =>
                Json.Of(("resourceRules", new JsonArray()), ("nonResourceRules", new JsonArray()), ("incomplete", true)),
            _ => Access(server, new UserInfo(question.Text("spec", "user") ?? "", [.. question.Texts("spec", "groups")]), question),
        };
        return answer;
    }

    private static JsonObject Token(ApiServer server, string token) =>
        server.Authenticator.FromToken(token, server.Cluster.Objects) is { } user
            ? Json.Of(("authenticated", true), ("user", Describe(user)))
            : Json.Of(("authenticated", false), ("error", "invalid bearer token"));

    private static JsonObject Access(ApiServer server, UserInfo user, JsonObject question)
    {
        var resource = question.At("spec", "resourceAttributes");
        var request = resource is not null
            ? new AccessRequest(resource.Text("verb") ?? "", resource.Text("group") ?? "", resource.Text("resource") ?? "",
                resource.Text("subresource") ?? "", resource.Text("namespace") ?? "", resource.Text("name") ?? "")
            : new AccessRequest(question.Text("spec", "nonResourceAttributes", "verb") ?? "", "", "", "", "", "",
                question.Text("spec", "nonResourceAttributes", "path") ?? "/");
        return Json.Of(("allowed", server.Allows(user, request)));
    }

    private static JsonObject Describe(UserInfo user) => Json.Of(("username", user.Name), ("groups", Json.Texts(user.Groups)));
}
