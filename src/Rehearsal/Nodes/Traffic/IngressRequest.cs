using System.Text.RegularExpressions;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Controllers;
using Masterplan.Rehearsal.Kubernetes.Objects;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Traffic;

/// <summary>
/// Answers a node's curl for a host name, through an elastic IP, a worker, an Ingress and a Service.
/// No container runs, so a pod's page is the string that its command gives to haproxy.
/// </summary>
internal sealed partial class IngressRequest(SimulatedMachine sender, string host)
{
    public CommandResult Send(Uri url)
    {
        var entry = MachinesAt(sender, url).FirstOrDefault(Listens);
        if (entry?.Network.Cluster?.Objects is not { } objects)
            return Fail(7, $"curl: (7) Failed to connect to {url.Host} port {url.Port}");

        var services =
            from ingress in objects.List("ingresses")
            where IsServed(ingress, entry.Network.Cluster!)
            from rule in ingress.Items("spec", "rules")
            where rule.Text("host") == host
            from path in rule.Items("http", "paths")
            where url.AbsolutePath.StartsWith(path.Text("path") ?? "/", StringComparison.Ordinal)
            select objects.Find("services", ingress.Namespace(), path.Text("backend", "service", "name") ?? "");
        if (services.FirstOrDefault() is not { } service)
            return Refused(404);

        var pods = objects.List("pods", service.Namespace());
        if (pods.FirstOrDefault(pod => Serves(pod, service)) is not { } backend)
            return Refused(503);

        var node = sender.World.Network.At(backend.Text("status", "hostIP") ?? "");
        if (!entry.Network.CarriesPods || node is not { Network.CarriesPods: true } || !entry.Network.AgreesWith(node))
            return Refused(502);

        var command = backend.Items("spec", "containers").SelectMany(container => container.Texts("command"));
        return Ok(Page().Match(string.Join(' ', command)).Groups[1].Value);
    }

    /// <summary>An instance does not reach an elastic IP that it holds.</summary>
    public static IEnumerable<SimulatedMachine> MachinesAt(SimulatedMachine sender, Uri url)
    {
        if (sender.Network.LoopbackAddress == url.Host)
            return [sender];

        var network = sender.World.Network;
        var holders = network.Forwards($"{url.Host}:{url.Port}").Select(target => target.Split(':')[0]).ToList();
        if (holders.Intersect(sender.Addresses, StringComparer.Ordinal).Any())
            return [];

        return holders.Append(url.Host).Select(network.At).OfType<SimulatedMachine>();
    }

    /// <summary>A real controller keeps its old routes without its role, until it restarts.</summary>
    private static bool IsServed(JsonObject ingress, ApiCluster cluster)
    {
        var ofNginx = cluster.Objects.Find("services", "nginx-ingress", "nginx-ingress");
        var (name, account) = ofNginx.Text("spec", "type") == "NodePort"
            ? ("nginx", "nginx-ingress:nginx-ingress")
            : ("traefik", "masterplan-traefik:traefik");
        var watch = new AccessRequest("watch", "networking.k8s.io", "ingresses", "", "", "");
        return (ingress.Text("spec", "ingressClassName") ?? name) == name
            && cluster.Objects.Find("ingressclasses", "", name) is not null
            && cluster.Rbac.Allows(new($"system:serviceaccount:{account}", []), watch);
    }

    private static CommandResult Refused(int status) =>
        Fail(22, $"curl: (22) The requested URL returned error: {status}");

    public static bool Listens(SimulatedMachine? machine)
    {
        if (machine is not { Network.AcceptsIngress: true })
            return false;

        var ofNginx = machine.Network.Cluster?.Objects.List("pods", "nginx-ingress") ?? [];
        return machine.Network.Runs("traefik") || ofNginx.Any(Budgets.IsReady);
    }

    private static bool Serves(JsonObject pod, JsonObject service) =>
        !pod.IsEnding()
        && Budgets.IsReady(pod)
        && service.Map("spec", "selector").All(label => pod.Text("metadata", "labels", label.Key) == label.Value);

    [GeneratedRegex(@"http-request return content-type \S+ string ([\w-]+)")]
    private static partial Regex Page();
}
