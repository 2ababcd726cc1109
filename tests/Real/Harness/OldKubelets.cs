using Masterplan.Activities.Specs;
using Masterplan.Lab.Tests;
using Masterplan.Real.Watching;

namespace Masterplan.Real.Harness;

/// <summary>
/// Before Kubernetes 1.35, a kubelet that restarts reports its pods as unready for a moment (KEP-4781).
/// Masterplan supports no such version, but the lab's packages have one.
/// </summary>
internal static class OldKubelets
{
    private const string Step = "Configure";

    private static readonly string[] Workers = [$"{RealLab.Cluster}-worker-1", $"{RealLab.Cluster}-worker-2"];

    /// <summary>The page has only one pod. DNS has two, so it may fail only in a step that reports an empty chain for one of them.</summary>
    public static Gap[] GapsOf(EndedProgram run, string version)
    {
        if (KubernetesVersion.Parse(version).Minor >= 35)
            return [];

        var warnings = run.Lines
            .Where(line => line.Says("had no rule for an endpoint") && line.Says("kube-dns"))
            .Select(line => line.Time())
            .ToList();
        return
        [
            .. from worker in Workers
               from step in TimesOf("Started", worker).Zip(TimesOf("Completed", worker))
               let hadEmptyChain = warnings.Exists(time => time >= step.First && time <= step.Second)
               select new Gap(step.First, step.Second, hadEmptyChain ? [Route.Service, Route.Dns] : [Route.Service])
               {
                   Causes = ["Connection refused"],
               },
        ];

        IEnumerable<DateTimeOffset> TimesOf(string happened, string worker) =>
            run.Lines.Where(line => line.Is(happened, Step, worker)).Select(line => line.Time());
    }
}
