using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class SpecEditorTests
{
    [Theory]
    [InlineData("", "workers:\n  count: 7\n")]
    [InlineData("# mine", "# mine\nworkers:\n  count: 7\n")]
    [InlineData("zone: ch-dk-2 # near\n", "workers:\n  count: 7\nzone: ch-dk-2 # near\n")]
    [InlineData("workers:\n  count: 3 # for now\n  diskGib: 200\n", "workers:\n  count: 7 # for now\n  diskGib: 200\n")]
    [InlineData("# top\nworkers:\n  # big ones\n  instanceType: standard.huge\nzone: ch-dk-2\n", "# top\nworkers:\n  # big ones\n  count: 7\n  instanceType: standard.huge\nzone: ch-dk-2\n")]
    [InlineData("workers: {count: 3}", "workers: {count: 7}")]
    [InlineData("workers: {diskGib: 50}", "workers: {count: 7, diskGib: 50}")]
    [InlineData("workers: {}\n", "workers: {count: 7}\n")]
    [InlineData("{zone: ch-dk-2}", "{workers: {count: 7}, zone: ch-dk-2}")]
    [InlineData("workers: {count: '3'}", "workers: {count: 7}")]
    [InlineData("  zone: ch-dk-2\n", "  workers:\n    count: 7\n  zone: ch-dk-2\n")]
    public void Only_the_number_of_workers_changes(string before, string after)
    {
        SpecEditor.WithWorkers(before, 7).ShouldBe(after);
        ClusterSpecReader.Read(after, "demo").Workers.Count.ShouldBe(7);
    }

    [Theory]
    [InlineData("workerPools:\n- name: gpu # dear\n  count: 2\n- name: big\n", "workerPools:\n- name: gpu # dear\n  count: 7\n- name: big\n")]
    [InlineData("workerPools:\n  - name: big\n  - name: gpu\n    diskGib: 50\n", "workerPools:\n  - name: big\n  - count: 7\n    name: gpu\n    diskGib: 50\n")]
    [InlineData("workerPools: [{name: gpu}]", "workerPools: [{count: 7, name: gpu}]")]
    public void Only_the_workers_of_the_pool_change(string before, string after)
    {
        SpecEditor.WithWorkers(before, 7, "gpu").ShouldBe(after);
        ClusterSpecReader.Read(after, "demo").WorkerPools.Single(pool => pool.Name == "gpu").Count.ShouldBe(7);
    }

    [Theory]
    [InlineData("workers: {count: 3}", "workers: {skip: [2, 5], count: 3}")]
    [InlineData("workers: {skip: [2], count: 3}", "workers: {skip: [2, 5], count: 3}")]
    [InlineData("workers: {skip: [], count: 3}", "workers: {skip: [2, 5], count: 3}")]
    [InlineData("workers:\n  skip: [2, # lost\n    4] # both\n  count: 3\n", "workers:\n  skip: [2, 5] # both\n  count: 3\n")]
    [InlineData("workers:\n  skip:\n  - 2\n  - 4\n  count: 3\n", "workers:\n  skip:\n   [2, 5]\n  count: 3\n")]
    public void Only_the_skipped_numbers_change(string before, string after)
    {
        SpecEditor.WithNumbers(before, "worker", new() { Count = 3 }, count: 3, [2, 5]).ShouldBe(after);
        ClusterSpecReader.Read(after, "demo").Workers.ShouldSatisfyAllConditions(workers => workers.Skip.ShouldBe([2, 5]), workers => workers.Count.ShouldBe(3));
    }

    [Fact]
    public void Every_comment_of_the_documented_spec_stays()
    {
        var edited = SpecEditor.WithWorkers(ClusterSpecText.Generate(), 12);
        edited.Split('\n').Where(line => line.Contains('#', StringComparison.Ordinal)).ShouldBe(ClusterSpecText.Generate().Split('\n').Where(line => line.Contains('#', StringComparison.Ordinal)));
        ClusterSpecReader.Read(edited, "demo").Workers.Count.ShouldBe(12);
    }
}
