using Masterplan.Lab.Tests;
using Masterplan.Real.Harness;
using Masterplan.Real.Watching;

namespace Masterplan.Real;

[Trait("Length", "long")]
public sealed class LeakTests(RealCluster cluster) : RealTests(cluster)
{
    private const int LaterQueries = 200;

    [RealFact(minutes: 60)]
    public async Task Pods_lose_no_request_during_or_after_the_rotation_that_follows_a_theft()
    {
        await Cluster.BuildOnceAsync();

        using var running = Lab.Start("rotate", Name, "--leak", $"{Name}-worker-2", "--yes");
        await running.UntilAsync(line => line.Is("Completed", "ReplaceWorker"));
        await Cluster.RunPageOnTwoWorkersAsync();
        var rotation = (await running.EndAsync()).ShouldExitWith(0);
        await Cluster.RenewKubeconfigAsync();

        // The witness is locked out with the thief, until it has a new kubeconfig.
        var lockedOut = new Gap(rotation.TimeOf("Completed", "ReplaceWorker"), Now, Route.Api);
        await Cluster.ShouldHaveServedAsync(lockedOut);

        var queries = new List<Request>();
        while (queries.CountBy(query => query.From).Count(worker => worker.Value >= LaterQueries) < 2)
            queries.AddRange((await Cluster.Witness.TakeRequestsAsync()).Where(request => request.Route == Route.Dns));
        queries.Where(query => query.Error is not null).ShouldBeEmpty();
    }
}
