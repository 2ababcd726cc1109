using System.Text.Json.Serialization;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>
/// The last change of a cluster's Kubernetes version.
/// While it is unfinished, the cluster's version is the lower one.
/// </summary>
internal sealed record UpgradeRecord(UpgradePhase Phase, string From, string To, DateTimeOffset Since)
{
    /// <summary>
    /// The builds of the control plane that do not follow their node's version, by <see cref="KeyOf"/>.
    /// </summary>
    public IReadOnlyDictionary<string, ProgramBuild> Builds { get; init; } =
        new Dictionary<string, ProgramBuild>();

    /// <summary>Null until all masters soak.</summary>
    public DateTimeOffset? SoakEnds { get; init; }

    public bool NeedsApproval { get; init; }

    /// <summary>The cluster's health before the soak. A later run with another time keeps it.</summary>
    public string Baseline { get; init; } = "";

    /// <summary>The step that has suspended the run for a rejection. Its retry asks again.</summary>
    public string? ReportedRejection { get; init; }

    /// <summary>The run that waits for the end of the soak. It is in no other run's way.</summary>
    public string? WaitingRun { get; init; }

    /// <summary>Whether an API server of the higher version has run without emulation.</summary>
    public bool HasLeftSoak { get; init; }

    /// <summary>
    /// The upgrade looks for no more workers, so new machines start with the higher version.
    /// </summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool CoversNewMachines { get; init; }

    [JsonIgnore]
    public KubernetesVersion Lower => KubernetesVersion.Parse(From);

    [JsonIgnore]
    public KubernetesVersion Higher => KubernetesVersion.Parse(To);

    [JsonIgnore]
    public bool IsUnfinished => Phase is not (UpgradePhase.Upgraded or UpgradePhase.RolledBack);

    public static string KeyOf(string master, string program) => $"{master}/{program}";

    /// <summary>
    /// Masters that join during a soak get its build.
    /// A control plane never serves an older minor version than its node.
    /// </summary>
    public ProgramBuild BuildOf(string master, string program, KubernetesVersion node)
    {
        var build = Builds.GetValueOrDefault(KeyOf(master, program));
        if (build is null && Phase == UpgradePhase.Soaking && SoakEnds is not null)
            build = ProgramBuild.Of(Higher, serving: Lower);

        if (build is not null && build.ServedMinor >= node.Minor)
            return build;

        return ProgramBuild.Of(node, serving: node);
    }

    public UpgradeRecord With(string master, IEnumerable<string> programs, ProgramBuild build)
    {
        var builds = new SortedDictionary<string, ProgramBuild>(
            Builds.ToDictionary(), StringComparer.Ordinal);
        foreach (var program in programs)
            builds[KeyOf(master, program)] = build;

        return this with { Builds = builds };
    }
}

/// <summary>
/// A version of a program of the control plane. It may emulate an earlier minor version of 1.x.
/// </summary>
internal sealed record ProgramBuild(string Version, int? EmulatedMinor)
{
    [JsonIgnore]
    public int ServedMinor => EmulatedMinor ?? KubernetesVersion.Parse(Version).Minor;

    public static ProgramBuild Of(KubernetesVersion version, KubernetesVersion serving) =>
        new(version.ToString(), serving.Minor < version.Minor ? serving.Minor : null);

    public override string ToString() => EmulatedMinor is { } minor ? $"{Version} as 1.{minor}" : Version;
}

[JsonConverter(typeof(JsonStringEnumConverter<UpgradePhase>))]
internal enum UpgradePhase
{
    /// <summary>Only the control plane has the higher version.</summary>
    Soaking,
    Upgrading,
    Upgraded,
    RollingBack,
    RolledBack,
}
