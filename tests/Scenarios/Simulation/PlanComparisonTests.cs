using Masterplan.Activities.Clusters.Records;
using Masterplan.Simulator.Checks;

namespace Masterplan.Scenarios.Simulation;

public sealed class PlanComparisonTests
{
    [Theory]
    [InlineData(Verbs.Evict, Subjects.Pod, "shop/old", 1)]
    [InlineData(Verbs.Evict, Subjects.Pod, "shop/new", 0)]
    [InlineData(Verbs.Evict, Subjects.AddOn, "coredns", 1)]
    [InlineData(Verbs.Scale, Subjects.AddOn, "CoreDNS", 1)]
    [InlineData(Verbs.ScaleUp, "Deployment", "shop/web", 1)]
    public void A_plan_may_omit_only_a_newer_pod(string verb, string kind, string name, int differences)
    {
        var change = Change.Of(verb, kind, name);

        var found = PlanComparison.Differences(new("demo"), [change], pod => pod == "shop/new");

        found.Count().ShouldBe(differences);
    }
}
