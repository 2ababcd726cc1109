using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Clusters.Records;

public sealed class SpecRevisionTests
{
    private const string Known = "workers: {count: 4} # as ordered\n";

    [Fact]
    public void A_new_cluster_takes_the_spec_asked_for() => SpecRevision.Next(null, "demo", "zone: ch-dk-2\n", 0).ShouldBe("zone: ch-dk-2\n");

    [Fact]
    public void A_new_cluster_without_spec_takes_all_defaults() => SpecRevision.Next(null, "demo", "", 0).ShouldBe("");

    [Fact]
    public void A_new_cluster_does_not_begin_with_a_version_whose_support_ends() =>
        Should.Throw<ConfigurationException>(() => SpecRevision.Next(null, "demo", "kubernetes: {version: v1.35.2}", 0)).Faults.Single().Path.ShouldBe("kubernetes.version");

    [Fact]
    public void A_known_cluster_keeps_its_spec_when_none_is_asked_for() => SpecRevision.Next(Row(), "demo", "", 0).ShouldBe(Known);

    [Fact]
    public void A_total_of_workers_is_written_into_the_spec() => SpecRevision.Next(Row(), "demo", "", 6).ShouldBe("workers: {count: 6} # as ordered\n");

    [Fact]
    public void A_spec_that_names_the_version_reached_by_an_upgrade_is_accepted() =>
        SpecRevision.Next(Row("v1.37.1"), "demo", "kubernetes: {version: v1.37.1}\nworkers: {count: 4}", 0).ShouldContain("v1.37.1");

    [Theory]
    [InlineData("kubernetes: {version: v1.37.1}\nworkers: {count: 4}", "kubernetes.version: The cluster runs v1.36.8; run `masterplan upgrade demo --to v1.37.1` to change it.")]
    [InlineData("masters: {count: 1}\nworkers: {count: 4}", "masters.count: The cluster has 3 masters; this command only adds. Run `masterplan master-remove demo --masters 1` to remove.")]
    [InlineData("workers: {count: 3}", "workers.count: The cluster has 4 workers; this command only adds, and 3 are fewer. Run `masterplan worker-remove demo --workers 3` to remove.")]
    [InlineData("zone: ch-dk-2\nworkers: {count: 4}", "zone: It is 'ch-gva-2' and fixed once the cluster is built; 'ch-dk-2' needs a new cluster.")]
    [InlineData("network: {plugin: cilium, encryption: none}\nworkers: {count: 4}", "network.plugin: It is 'flannel' and fixed once the cluster is built; 'cilium' needs a new cluster.")]
    [InlineData("network: {private: backend}\nworkers: {count: 4}", "network.private: It is '' and fixed once the cluster is built; 'backend' needs a new cluster.")]
    [InlineData("network: {podCidr: 10.32.0.0/12}\nworkers: {count: 4}", "network.podCidr: It is '10.244.0.0/16' and fixed once the cluster is built; '10.32.0.0/12' needs a new cluster.")]
    [InlineData("kubernetes: {serviceCidr: 10.96.0.0/16}\nworkers: {count: 4}", "kubernetes.serviceCidr: It is '10.100.0.0/16' and fixed once the cluster is built; '10.96.0.0/16' needs a new cluster.")]
    [InlineData("kubernetes: {clusterDomain: corp.example}\nworkers: {count: 4}", "kubernetes.clusterDomain: It is 'cluster.local' and fixed once the cluster is built; 'corp.example' needs a new cluster.")]
    [InlineData("kubernetes: {apiPort: 7443}\nworkers: {count: 4}", "kubernetes.apiPort: It is '6443' and fixed once the cluster is built; '7443' needs a new cluster.")]
    [InlineData("network: {vxlanPort: 4789}\nworkers: {count: 4}", "network.vxlanPort: It is '8472' and fixed once the cluster is built; '4789' needs a new cluster.")]
    [InlineData("etcd: {version: v3.6.1}\nworkers: {count: 4}", "etcd.version: The cluster has v3.6.17; an older etcd may not read its data, so the version only rises, and v3.6.1 is older.")]
    public void What_a_bootstrap_cannot_change_is_refused(string spec, string fault) =>
        Should.Throw<ConfigurationException>(() => SpecRevision.Next(Row(), "demo", spec, 0)).Message.ShouldBe($"The new spec of cluster 'demo': {fault}");

    [Fact]
    public void Fewer_workers_by_command_are_refused_too() =>
        Should.Throw<ConfigurationException>(() => SpecRevision.Next(Row(), "demo", "", 2)).Message.ShouldBe("The new spec of cluster 'demo': workers.count: The cluster has 4 workers; this command only adds, and 2 are fewer. Run `masterplan worker-remove demo --workers 2` to remove.");

    [Theory]
    [InlineData("workerPools: [{name: gpu, count: 1}]", "workerPools[0].count: The cluster has 2 workers in pool 'gpu'; this command only adds, and 1 are fewer. Run `masterplan worker-remove demo --pool gpu --workers 1` to remove.")]
    [InlineData("zone: ch-gva-2", "workerPools.count: The cluster has 2 workers in pool 'gpu'; this command only adds, and 0 are fewer. Run `masterplan worker-remove demo --pool gpu --workers 0` to remove.")]
    public void A_pool_loses_no_workers_by_a_bootstrap(string spec, string fault) =>
        Should.Throw<ConfigurationException>(() => SpecRevision.Next(Row(yaml: "workerPools: [{name: gpu, count: 2}]"), "demo", spec, 0)).Message.ShouldBe($"The new spec of cluster 'demo': {fault}");

    [Theory]
    [InlineData("workers: {count: 3}", "Write `skip: [2]` to keep them, or remove them with `masterplan worker-remove demo --node demo-worker-4`.")]
    [InlineData("workers: {count: 3, skip: [2, 3]}", "Write `skip: [2]` to keep them, or remove them with `masterplan worker-remove demo --node demo-worker-3`.")]
    public void A_bootstrap_swaps_no_worker_for_another(string spec, string remedy) =>
        Should.Throw<ConfigurationException>(() => SpecRevision.Next(Row(yaml: "workers: {count: 3, skip: [2]}"), "demo", spec, 0)).Faults.ShouldHaveSingleItem().ShouldSatisfyAllConditions(
            fault => fault.Path.ShouldBe("workers.skip"), fault => fault.Message.ShouldEndWith(remedy));

    [Theory]
    [InlineData("workers: {count: 3, skip: [2], autoscale: {max: 9}}", "workers: {count: 1, autoscale: {max: 5}}", 0, "workers: {skip: [2], count: 3, autoscale: {max: 5}}")]
    [InlineData("workers: {count: 3, skip: [2, 4], autoscale: {max: 9}}", "workers: {autoscale: {min: 4, max: 5}}", 0, "workers: {skip: [4], count: 4, autoscale: {min: 4, max: 5}}")]
    [InlineData("workers: {count: 8, autoscale: {max: 9}}", "workers: {autoscale: {max: 5}}", 0, "workers: {count: 8, autoscale: {max: 5}}")]
    [InlineData("workers: {count: 3, skip: [2, 4], autoscale: {max: 9}}", "", 4, "workers: {count: 4, skip: [4], autoscale: {max: 9}}")]
    [InlineData("workers: {count: 3, skip: [2, 4]}", "", 4, "workers: {count: 4, skip: [2, 4]}")]
    public void An_autoscaled_pool_keeps_its_workers_whatever_a_file_says_and_fills_its_gaps(string before, string spec, int workers, string after)
    {
        const string Server = "\naddOns: {autoscaler: 'masterplan.example.org:8443'}";
        SpecRevision.Next(Row(yaml: before + Server), "demo", spec.Length == 0 ? "" : spec + Server, workers).ShouldBe(after + Server);
        SpecRevision.Next(Row(yaml: after + Server), "demo", spec.Length == 0 ? "" : spec + Server, workers).ShouldBe(after + Server);
    }

    [Theory]
    [InlineData("zone: [")]
    [InlineData("- a")]
    [InlineData("workers: 3")]
    public void A_broken_spec_is_refused_as_such_with_a_number_of_workers_too(string spec) =>
        Should.Throw<ConfigurationException>(() => SpecRevision.Next(null, "demo", spec, 5)).Message.ShouldStartWith("The spec of cluster 'demo'");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_new_autoscaled_pool_starts_within_its_limits(bool isKnown)
    {
        var known = isKnown ? Row(yaml: "") : null;
        SpecRevision.Next(known, "demo", Spec(0), 0).ShouldBe(Spec(1));
        Should.Throw<ConfigurationException>(() => SpecRevision.Next(known, "demo", Spec(5), 0)).Faults.Single().Path.ShouldBe("workerPools[0].count");

        static string Spec(int count) => $"addOns: {{autoscaler: 'server:8443'}}\nworkerPools: [{{name: gpu, count: {count}, autoscale: {{min: 1, max: 2}}}}]";
    }

    [Theory]
    [InlineData("- {name: a, autoscale: {min: 2, max: 9}} # first\n- name: b\n  count: 0\n  autoscale: {min: 1, max: 9}",
        "- {skip: [2], count: 4, name: a, autoscale: {min: 2, max: 9}} # first\n- name: b\n  count: 1\n  autoscale: {min: 1, max: 9}")]
    [InlineData("- &a {name: a, count: 0, autoscale: {max: 9}}\n- {<<: *a, name: b, autoscale: {min: 1, max: 9}}", null)]
    [InlineData("- name: a\n  count: &n 0\n  autoscale: {max: 9}\n- name: b\n  count: *n\n  autoscale: {min: 1, max: 9}", null)]
    public void Each_autoscaled_pool_gets_its_own_numbers(string pools, string? edited)
    {
        const string Head = "addOns: {autoscaler: 'server:8443'}\nworkerPools:\n";
        var known = Row(yaml: Head + "- {name: a, count: 4, skip: [2], autoscale: {max: 9}}");
        var next = SpecRevision.Revise(known, "demo", new(Head + pools));
        next.Spec.WorkerPools.Select(pool => $"{pool.Count} [{string.Join(',', pool.Skip)}]").ShouldBe(["4 [2]", "1 []"]);
        if (edited is not null)
            next.Yaml.ShouldBe(Head + edited);
    }

    /// <summary>Allocated bytes measure the work, whatever else the machine does.</summary>
    [Fact]
    public void Refusing_a_late_fault_after_100_autoscaled_pools_costs_a_few_readings_of_the_spec()
    {
        var known = Row(yaml: Spec("count: 40, skip: [2], "));
        var wanted = Spec("") + "kubernetes: {clusterDomain: other.local}";

        var reading = Allocated(() => ClusterSpecReader.Read(wanted, "demo"));
        var refusing = Allocated(() => RefusedPath(known, wanted).ShouldBe("kubernetes.clusterDomain"));

        (refusing / reading).ShouldBeLessThan(30);

        static string Spec(string numbers) => "addOns: {autoscaler: 'server:8443'}\nnetwork: {podCidr: 10.128.0.0/9}\nworkerPools:\n"
            + string.Concat(Enumerable.Range(1, 100).Select(pool => $"- {{name: p{pool}, {numbers}autoscale: {{min: 1, max: 45}}}}\n"));

        static long Allocated(Action work)
        {
            work();
            var before = GC.GetAllocatedBytesForCurrentThread();
            work();
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Theory]
    [InlineData("NoSchedule", "", "addOns")]
    [InlineData("NoExecute", "addOns: {ingress: none}", "addOns")]
    [InlineData("NoSchedule", "addOns: {ingress: none, volumes: false}\nmasters: {taints: ['a:NoSchedule']}", "addOns")]
    [InlineData("NoSchedule", "addOns: {ingress: none, volumes: false}", null)]
    [InlineData("NoSchedule", "workerPools: [{name: plain}]", null)]
    [InlineData("PreferNoSchedule", "", null)]
    public void Add_ons_need_a_node_without_taints(string effect, string more, string? path) =>
        RefusedPath(null, $"workers: {{taints: ['a:{effect}']}}\n{more}").ShouldBe(path);

    [Theory]
    [InlineData("", "masters", "masters.antiAffinity")]
    [InlineData("", "workers", "workers.antiAffinity")]
    [InlineData("workers: {count: 0}", "workers", null)]
    public void Anti_affinity_changes_only_for_an_empty_pool(string before, string pool, string? path) =>
        RefusedPath(Row(yaml: before), $"{pool}: {{antiAffinity: false}}").ShouldBe(path);

    private static string? RefusedPath(ClusterRow? known, string spec) =>
        ((ConfigurationException?)Record.Exception(() => SpecRevision.Next(known, "demo", spec, 0)))?.Faults.Single().Path;

    private static ClusterRow Row(string version = "v1.36.8", string yaml = Known) => new() { Name = "demo", SpecYaml = yaml, Version = version, CreatedAt = default };
}
