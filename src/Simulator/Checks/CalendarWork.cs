using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Simulator.Checks;

/// <summary>
/// The work that waits for the calendar. The world wakes for it, as a real host would be awake then.
/// </summary>
internal sealed class CalendarWork(Scene scene)
{
    /// <summary>A reboot or a patch gets this many windows.</summary>
    public const int Chances = 3;

    private readonly Dictionary<KubernetesVersion, HashSet<DateTimeOffset>> _patchOpenings = [];

    /// <summary>The release that autoUpgrade should install.</summary>
    public KubernetesVersion? DuePatch
    {
        get
        {
            var kubernetes = scene.Plan.Spec.Kubernetes;
            var current = KubernetesVersion.Parse(kubernetes.Version);
            var newest = scene.Internet.Releases.Newest(current.Minor);
            return kubernetes.AutoUpgrade == KubernetesSpec.Patch && newest > current ? newest : null;
        }
    }

    /// <summary>The maximum if nothing waits.</summary>
    public DateTimeOffset NextUpdate() =>
        RolesToReboot().Select(Opening).Concat(ForPatch()).DefaultIfEmpty(DateTimeOffset.MaxValue).Min();

    public DateTimeOffset Next() =>
        scene.IsEnding ? DateTimeOffset.MaxValue : ForCertificates().Append(NextUpdate()).Min();

    public void GiveMoreChances() => _patchOpenings.Clear();

    /// <summary>When the last of the chances from this time on has passed, for masters and workers.</summary>
    public DateTimeOffset AfterChances(DateTimeOffset since) => Enum.GetValues<NodeRole>().Max(role =>
    {
        var time = since;
        for (var chance = 0; chance < Chances; chance++)
            time = scene.Calendar.Next(role, time).Closes;
        return time;
    });

    public bool HasPatchChances() => ForPatch().Any();

    private IEnumerable<NodeRole> RolesToReboot() => scene.World.Nodes().Where(node => node.WaitsForReboot)
        .Select(node => scene.IsMaster(node) ? NodeRole.Master : NodeRole.Worker).Distinct();

    private DateTimeOffset Opening(NodeRole role) => scene.Calendar.Next(role, scene.Now).Opens;

    private IEnumerable<DateTimeOffset> ForPatch()
    {
        if (DuePatch is not { } patch)
            yield break;
        _patchOpenings.TryAdd(patch, []);
        if (_patchOpenings[patch].Count(opening => opening <= scene.Now) >= Chances)
            yield break;
        var released = scene.Internet.Releases.TimeOf(patch);
        var ripe = released.AddDays(scene.Plan.Spec.Kubernetes.AutoUpgradeAfterDays);
        var next = scene.Calendar.NextForPatch(ripe > scene.Now ? ripe : scene.Now);
        _patchOpenings[patch].Add(next);
        yield return next;
    }

    /// <summary>
    /// Renewals begin 30 days before the end in the masters' window, and at any time in the last week.
    /// </summary>
    private IEnumerable<DateTimeOffset> ForCertificates()
    {
        if (scene.World.FirstExpiry() is not var (_, end))
            return [];
        var window = scene.Calendar.Next(NodeRole.Master, end.AddDays(-29));
        DateTimeOffset[] times = [window.Opens, end.AddDays(-6), end.AddMinutes(1)];
        return times.Where(time => time > scene.Now);
    }
}
