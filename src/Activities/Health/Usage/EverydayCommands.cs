using System.Net;
using k8s.Models;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Kubernetes.Admission;

namespace Masterplan.Activities.Health.Usage;

/// <summary>
/// Sends the requests behind the kubectl commands of an ordinary day. Every write is a dry run.
/// Other tests cover logs, top, Secrets, tokens and new workloads.
/// </summary>
internal sealed class EverydayCommands(UsageProbe probe)
{
    /// <summary>No container has this program.</summary>
    public const string Name = "masterplan-dry-run";

    private const string Default = "default";
    private static readonly ApiPath Probes = ApiPath.List<V1Pod>(TrafficProbeAddOn.Namespace);
    private static readonly ApiPath DnsScale = ApiPath.Of<V1Deployment>("kube-system", "coredns").Below("scale");
    private const int MostNodes = 5;

    private KubernetesApi Api => probe.Api;

    /// <summary>The tests of the API end at their first fault, because a webhook that hangs would delay each of the others.</summary>
    public static async Task<TrafficPath[]> TestAsync(UsageProbe probe)
    {
        var commands = new EverydayCommands(probe);
        var pods = await probe.TryAsync(commands.ProbePodsAsync, _ => []);
        var streams = Task.WhenAll(pods.Select(commands.EnterAsync));
        var paths = new List<TrafficPath>();
        foreach (var (command, send) in commands.Requests(pods.FirstOrDefault()))
        {
            paths.Add(await commands.TryAsync(UsageProbe.PathTo(command.Split(' ')[0], UsageKinds.Kubectl), command, send));
            if (paths[^1].Result == TrafficPath.Fails || paths[^1].IsUnknown)
                break;
        }

        return [.. paths.Distinct(), .. await streams];
    }

    /// <summary>A policy may refuse a request, and the object may have just ended. A pod that is ending refuses exec with 400.</summary>
    private static bool IsHarmless(KubernetesException refusal, bool isOfNode) => refusal.Answer?.Status switch
    {
        HttpStatusCode.NotFound or HttpStatusCode.Conflict or HttpStatusCode.MethodNotAllowed => true,
        HttpStatusCode.BadRequest when isOfNode => true,
        _ => Refusals.IsDecision(refusal),
    };

    private IEnumerable<(string Command, Func<CancellationToken, Task> Send)> Requests(V1Pod? pod)
    {
        yield return ("api-resources", token => Api.KnockAsync(HttpMethod.Get, ApiPath.Groups, token));
        yield return ("explain", token => Api.KnockAsync(HttpMethod.Get, "/openapi/v3", token));
        yield return ("events", token => Api.KnockAsync(HttpMethod.Get, ApiPath.List<Corev1Event>(Default).With("limit", 1), token));
        var watch = ApiPath.List<V1ServiceAccount>(Default).With("watch", "true");
        yield return ("get --watch", token => Api.KnockAsync(HttpMethod.Get, watch, token));
        yield return ("create namespace", Creation(ApiPath.List<V1Namespace>(), "Namespace", []));
        yield return ("create configmap", Creation(ApiPath.List<V1ConfigMap>(Default), "ConfigMap", []));
        var service = new JsonObject { ["ports"] = new JsonArray(new JsonObject { ["port"] = 80 }) };
        yield return ("expose", Creation(ApiPath.List<V1Service>(Default), "Service", new() { ["spec"] = service }));
        if (probe.Scope.Plan.Spec.AddOns.CoreDns)
            yield return ("scale", token => Api.ValidateUnchangedAsync(DnsScale, token));
        if (pod is null)
            yield break;

        var daemonSet = ApiPath.Of<V1DaemonSet>(TrafficProbeAddOn.Namespace, TrafficProbeAddOn.Id);
        yield return ("rollout restart", token => Api.ValidateUnchangedAsync(daemonSet, token));
        yield return ("label", token => Api.ValidateUnchangedAsync(Probes.Below(pod.Name()), token));
        yield return ("debug", token => Api.ValidateUnchangedAsync(Probes.Below(pod.Name()).Below("ephemeralcontainers"), token));
        yield return ("delete", token => Api.KnockAsync(HttpMethod.Delete, Probes.Below(pod.Name()).With("dryRun", "All"), token));
        yield return ("cordon", token => Api.ValidateUnchangedAsync(ApiPath.Of<V1Node>(pod.Spec.NodeName), token));
        yield return ("drain", token => Api.EvictAsync(pod, dryRun: true, token));
    }

    private Func<CancellationToken, Task> Creation(ApiPath collection, string kind, JsonObject item)
    {
        (item["apiVersion"], item["kind"], item["metadata"]) = ("v1", kind, new JsonObject { ["name"] = Name });
        return token => Api.ValidateAsNewAsync(collection.Below(Name), item, token);
    }

    /// <summary>The pods of a few nodes, which change with each reading.</summary>
    private async Task<List<V1Pod>> ProbePodsAsync(CancellationToken token)
    {
        var pods = (await Api.ExtractAsync(Probes.WithLabels(ProbePods.All.Labels!), PodList.Of, token))
            .FindAll(pod => ProbePods.Runs(pod) && probe.ReadyNodes.Contains(pod.Spec.NodeName));
        var first = Turn.Of(probe.Scope.Clock) % Math.Max(1, pods.Count);
        return [.. pods.Concat(pods).Skip(first).Take(Math.Min(MostNodes, pods.Count))];
    }

    /// <summary>
    /// attach, cp and port-forward take the same way to containerd. The request opens no stream, so no process starts in the pod.
    /// </summary>
    private Task<TrafficPath> EnterAsync(V1Pod pod)
    {
        var url = Probes.Below(pod.Name()).Below("exec").With("command", Name).With("stdout", "true");
        var path = UsageProbe.PathTo(pod.Spec.NodeName, UsageKinds.Exec);
        return TryAsync(path, "exec", token => Api.KnockAsync(HttpMethod.Post, url, token, "v4.channel.k8s.io"));
    }

    private Task<TrafficPath> TryAsync(TrafficPath path, string command, Func<CancellationToken, Task> send)
    {
        var isOfNode = path.Kind == UsageKinds.Exec;
        var symptom = isOfNode ? $"`kubectl {command}` fails for a pod on '{path.To}'" : $"A test of `kubectl {command}` fails";

        // An API server that answers its other requests may wait long for a kubelet.
        return probe.TryAsync(SendAsync, error => isOfNode ? path.Failed($"{symptom}: {error.Text}.") : error.Judge(path, symptom));

        async Task<TrafficPath> SendAsync(CancellationToken token)
        {
            try
            {
                await send(token);
                return path;
            }
            catch (KubernetesException refusal) when (IsHarmless(refusal, isOfNode))
            {
                // A refused dry run has taken its whole way, but a refused exec has not reached the node.
                return isOfNode ? path.Skipped($"It is refused: {UsageError.Of(refusal).Text}.") : path;
            }
        }
    }
}
