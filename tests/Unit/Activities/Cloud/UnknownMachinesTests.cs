using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Tests.Cloud;

public sealed class UnknownMachinesTests
{
    [Theory]
    [InlineData("demo-worker-1", "`masterplan bootstrap demo` adopts it")]
    [InlineData("demo-worker-2", "`masterplan worker-add demo --workers 2` adopts it")]
    [InlineData("demo-gpu-3", "`masterplan worker-add demo --pool gpu --workers 3` adopts it")]
    [InlineData("demo-cpu-5", "`masterplan worker-add demo --pool cpu --workers 4` adopts it")]
    [InlineData("demo-cpu-2", "Without the label")]
    [InlineData("demo-old-1", "Without the label")]
    public void Each_unknown_machine_comes_with_the_command_that_adopts_it(string name, string remedy)
    {
        var plan = TestPlans.Plan("masters: {count: 1}\nworkers: {count: 1}\nworkerPools: [{name: gpu}, {name: cpu, skip: [2]}]\n");
        var instance = new Instance { Id = Guid.NewGuid(), Name = name, Labels = new Dictionary<string, string> { [Labels.Cluster] = "demo" } };
        UnknownMachines.Of(plan, [], [instance]).ShouldHaveSingleItem().ShouldContain(remedy);
        UnknownMachines.Of(plan, [new(ResourceKinds.Instance, name, instance.Id.ToString(), null, "")], [instance]).ShouldBeEmpty();
    }
}
