using k8s.Models;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>Why a node does not take a pod, in the order of the checks.</summary>
internal enum Misfit
{
    None,
    Selector,
    Volume,
    Taint,
    Closed,
    HostPort,
    Size,
    Device,
    VolumeLimit,
    AntiAffinity,
    Spread,
    Affinity,
    PodSecurity,
}

/// <summary>The scheduler's required rules for one pod.</summary>
internal sealed class PodFilter(Placement placement, PlacedPod placed)
{
    private readonly V1Pod _pod = placed.Pod;

    private List<(string Key, V1Node Node)> Repelling => field ??=
    [
        .. from other in placement.Running
           where placed.AntiAffinity.Count + other.Pod.AntiAffinity.Count > 0
           from term in Repulsions(placed, other.Pod).Concat(Repulsions(other.Pod, placed))
           select (term.TopologyKey, other.Node),
    ];

    private List<V1Node> Partners => field ??=
        [.. placement.Running.Where(other => IsPartner(other.Pod.Pod)).Select(other => other.Node)];

    private List<(V1TopologySpreadConstraint Rule, Dictionary<string, int> Counts)> Spreads => field ??=
    [
        .. from rule in _pod.Spec.TopologySpreadConstraints ?? []
           where rule.WhenUnsatisfiable == "DoNotSchedule"
           select (rule, CountByDomain(rule)),
    ];

    public static string Describe(Misfit misfit) => misfit switch
    {
        Misfit.Volume => "no node can mount its volume",
        Misfit.Taint => "every node that it selects has a taint that it does not tolerate",
        Misfit.Closed => "every node that could take it is cordoned or not Ready",
        Misfit.HostPort => "its host port is taken",
        Misfit.Size => "no node has enough free CPU, memory or pod slots",
        Misfit.Device => "no node has enough of a resource that it requests",
        Misfit.VolumeLimit => "no node can attach more volumes",
        Misfit.AntiAffinity => "pod anti-affinity leaves it no node",
        Misfit.Spread => "its topology spread constraint leaves it no node",
        Misfit.Affinity => "its pod affinity leaves it no node",
        Misfit.PodSecurity => "Pod Security refuses its new pods",
        _ => "no node matches its node selector, node affinity or nodeName",
    };

    public Misfit Check(V1Node node)
    {
        if (!NodeFit.IsSelected(node, _pod) || (placed.PinnedTo ?? node.Name()) != node.Name())
            return Misfit.Selector;
        if (!placed.VolumeNodes.TrueForAll(
            one => one.NodeSelectorTerms.Any(term => NodeFit.Matches(node, term))))
            return Misfit.Volume;

        // A pod with a nodeName passes no scheduler, so only the kubelet checks it.
        var isScheduled = placed.PinnedTo is null;
        if (NodeFit.Untolerated(node, _pod).Any(taint => isScheduled || taint.Effect == "NoExecute"))
            return Misfit.Taint;
        if (isScheduled && (node.IsCordoned() || !node.IsReady()))
            return Misfit.Closed;

        var staying = placement.On(node.Name())
            .FindAll(other => other.Priority >= placed.Priority && !placement.HasFinished(other));
        if (placed.HostPorts.Exists(port => staying.Exists(other => other.HostPorts.Contains(port))))
            return Misfit.HostPort;
        if (placed.Requests.Keys.FirstOrDefault(resource => Lacks(node, resource, staying)) is { } lacking)
            return lacking is "cpu" or "memory" or "pods" ? Misfit.Size : Misfit.Device;
        if (placed.Attachments.Count > 0
            && placement.VolumeLimits.AreExceeded(node, placed.Attachments, [.. staying.SelectMany(other => other.Attachments)]))
            return Misfit.VolumeLimit;

        return isScheduled ? CheckTopology(node) : Misfit.None;
    }

    private static string? DomainOf(V1Node node, string? key) => node.GetLabel(key ?? "");

    private static bool AreTogether(string key, V1Node one, V1Node other) =>
        DomainOf(one, key) is { } domain && domain == DomainOf(other, key);

    private static bool AreAlike(IList<string>? keys, V1Pod owner, V1Pod other) =>
        (keys ?? []).All(key => owner.GetLabel(key) is not { } value || value == other.GetLabel(key));

    private Misfit CheckTopology(V1Node node)
    {
        if (Repelling.Exists(other => AreTogether(other.Key, node, other.Node)))
            return Misfit.AntiAffinity;
        if (!Spreads.TrueForAll(spread => IsEven(spread.Rule, spread.Counts, node)))
            return Misfit.Spread;

        return placed.Affinity.All(term => Attracts(term, node)) ? Misfit.None : Misfit.Affinity;
    }

    /// <summary>Only a registered node has a capacity, and lists all that it has.</summary>
    private bool Lacks(V1Node node, string resource, List<PlacedPod> others)
    {
        var request = placed.Requests[resource];
        if (request == 0 || node.Status.Allocatable is not { } amounts)
            return false;
        if (!amounts.TryGetValue(resource, out var total))
            return node.Status.Capacity is not null && placement.IsOffered(resource);

        return request + others.Sum(other => other.Requests.GetValueOrDefault(resource)) > total.ToDecimal();
    }

    private IEnumerable<V1PodAffinityTerm> Repulsions(PlacedPod owner, PlacedPod other) =>
        owner.AntiAffinity.Where(term => Selects(term, owner.Pod, other.Pod));

    private bool IsPartner(V1Pod other) => placed.Affinity.All(term => Selects(term, _pod, other));

    /// <summary>The first pod of a group that attracts itself may go anywhere.</summary>
    private bool Attracts(V1PodAffinityTerm term, V1Node node) =>
        Partners.Count == 0
            ? IsPartner(_pod)
            : Partners.Exists(other => AreTogether(term.TopologyKey, node, other));

    private bool Selects(V1PodAffinityTerm term, V1Pod owner, V1Pod other)
    {
        var isSelected = NodeFit.Selects(term.LabelSelector, other.GetLabel)
            && AreAlike(term.MatchLabelKeys, owner, other)
            && (term.MismatchLabelKeys ?? []).All(key => owner.GetLabel(key) != other.GetLabel(key));
        var (space, named) = (other.Namespace(), term.Namespaces ?? []);
        if (term.NamespaceSelector is not { } selector)
            return isSelected && named.DefaultIfEmpty(owner.Namespace()).Contains(space);

        var labels = placement.NamespaceNamed(space).Field("metadata.labels") as JsonObject;
        return isSelected
            && (named.Contains(space) || NodeFit.Selects(selector, key => labels?[key]?.ToString()));
    }

    private bool Counts(V1TopologySpreadConstraint rule, V1Pod other) =>
        other.Namespace() == _pod.Namespace()
        && NodeFit.Selects(rule.LabelSelector, other.GetLabel)
        && AreAlike(rule.MatchLabelKeys, _pod, other);

    /// <summary>By default, tainted masters and cordoned nodes count as empty domains.</summary>
    private Dictionary<string, int> CountByDomain(V1TopologySpreadConstraint rule) => placement.Nodes
        .Where(node => DomainOf(node, rule.TopologyKey) is not null)
        .Where(node => rule.NodeAffinityPolicy == "Ignore" || NodeFit.IsSelected(node, _pod))
        .Where(node => rule.NodeTaintsPolicy != "Honor" || NodeFit.IsOpen(node, _pod))
        .GroupBy(node => DomainOf(node, rule.TopologyKey)!, node => placement.On(node.Name()))
        .ToDictionary(
            domain => domain.Key, domain => domain.Sum(pods => pods.Count(one => Counts(rule, one.Pod))));

    private bool IsEven(V1TopologySpreadConstraint rule, Dictionary<string, int> counts, V1Node node)
    {
        if (DomainOf(node, rule.TopologyKey) is not { } domain)
            return false;

        var least = counts.Count < rule.MinDomains ? 0 : counts.Values.DefaultIfEmpty().Min();
        var own = Counts(rule, _pod) ? 1 : 0;
        return counts.GetValueOrDefault(domain) + own - least <= rule.MaxSkew;
    }
}
