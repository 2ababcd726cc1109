using Masterplan.Real.Harness;
using Masterplan.Tests.Support;

namespace Masterplan.Real;

/// <summary>Real Kubernetes gives the answers that the tests demand of the simulated API server.</summary>
[Trait("Length", "long")]
public sealed class AccessTests(RealCluster cluster) : RealTests(cluster)
{
    [RealFact]
    public async Task Roles_impersonation_and_tokens_limit_a_person_to_a_namespace()
    {
        await Cluster.BuildOnceAsync(workers: 1);

        var trial = new AccessTrial(arguments => Cluster.RunScriptAsync($"kubectl {string.Join(' ', arguments)} 2>&1 || true"));

        (await trial.RunAsync()).ShouldBeEmpty();
        await Cluster.ShouldHaveServedAsync();
    }
}
