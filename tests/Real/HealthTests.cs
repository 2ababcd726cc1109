using Masterplan.Activities.Nodes.Files;
using Masterplan.Lab.Faults;
using Masterplan.Lab.Linux;
using Masterplan.Real.Harness;

namespace Masterplan.Real;

/// <summary>The status names each fault that only users notice, and raises no alarm without one.</summary>
[Trait("Length", "long")]
public sealed class HealthTests(RealCluster cluster) : RealTests(cluster)
{
    /// <summary>A policy that refuses the dry runs, a webhook that fails open, a custom kind, and a canary.</summary>
    private const string Harmless = """
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: {name: harmless}
        spec:
          matchConstraints:
            resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}]
          validations: [{expression: "false"}]
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: {name: harmless}
        spec: {policyName: harmless, validationActions: [Deny]}
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: {name: harmless}
        webhooks:
        - name: open.example.org
          failurePolicy: Ignore
          sideEffects: None
          admissionReviewVersions: [v1]
          clientConfig: {service: {namespace: default, name: absent}}
          rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [services]}]
        - name: never-called.example.org
          failurePolicy: Fail
          sideEffects: None
          admissionReviewVersions: [v1]
          clientConfig: {service: {namespace: kube-system, name: kube-dns, port: 9153}}
          matchConditions: [{name: never, expression: "false"}]
          rules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: ["*"]}]
        ---
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: gadgets.example.org}
        spec:
          group: example.org
          scope: Cluster
          names: {plural: gadgets, kind: Gadget}
          versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, required: [spec]}}}]
        ---
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata: {name: canary, annotations: {nginx.ingress.kubernetes.io/canary: "true"}}
        spec:
          rules:
          - host: hello.example.org
            http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: next, port: {number: 80}}}}]}
        """;

    private LinuxNode Worker => Lab.Cloud.Nodes.Single(node => node.Machine.Name == $"{Name}-worker-1");

    [RealFact]
    public async Task Sound_cluster_is_healthy_with_and_without_a_resolver()
    {
        await Cluster.BuildOnceAsync();
        await UntilAsync(reading => reading.IsHealthy);
        (await Lab.PrintAsync("status", Name)).ShouldContain("Not tested: Outside names.");

        var harmless = FaultList.Objects("harmless", "", Harmless);
        await Cluster.RunScriptAsync(harmless.Break);
        await Worker.RunAsync("sh", "-ec", UsageFaults.StartResolver);
        await Cluster.RunScriptAsync(UsageFaults.RestartDns);
        var reading = await UntilAsync(reading => reading.IsHealthy);
        await Worker.RunAsync("sh", "-ec", UsageFaults.StopResolver);
        await Cluster.RunScriptAsync(harmless.Undo);

        var proven = reading.Conditions.Where(condition => condition.State == "true").Select(condition => condition.Key);
        string[] expected = [$"usage/outside-name/{Name}-worker-1", "usage/write/secrets", "usage/write/gadgets.example.org"];
        expected.ShouldBeSubsetOf(proven);
    }

    [RealFact]
    public async Task Fifty_readings_of_a_sound_cluster_raise_no_alarm()
    {
        await Cluster.BuildOnceAsync();
        await UntilAsync(reading => reading.IsHealthy);

        List<Reading> readings = [];
        while (readings.Count < 50)
            readings.Add(await UntilAsync(_ => true));

        readings.Where(reading => !reading.IsHealthy).Select(reading => string.Join(' ', reading.Complaints)).ShouldBeEmpty();
    }

    [RealFact]
    public async Task Full_etcd_is_named_until_it_is_compacted()
    {
        await Cluster.BuildOnceAsync();
        var fault = FaultList.All.Single(one => one.Name == "etcd-no-space");
        const string Pki = NodePaths.EtcdPki;

        // Filling the database would take long.
        await Lab.Cloud.Node($"{Name}-master-3").RunAsync(
            "curl", "--fail", "--cacert", $"{Pki}/ca.crt", "--cert", $"{Pki}/healthcheck-client.crt", "--key", $"{Pki}/healthcheck-client.key",
            "--data", """{"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": 1}""", "https://127.0.0.1:12379/v3/maintenance/alarm");
        try
        {
            await UntilAsync(reading => reading.Causes(fault, []).Count > 0);
        }
        finally
        {
            await Lab.RunAsync("compact", Name);
        }

        await UntilAsync(reading => reading.IsHealthy);
    }

    [RealFact]
    public async Task The_plan_of_a_rotation_loses_no_add_on_that_it_restarts_itself()
    {
        await Cluster.BuildOnceAsync();

        var plan = await Cluster.PlanAsync("rotate", Name, "--leak", Worker.Machine.Name);

        $"{plan.GetProperty("losses")}".ShouldNotContain("needs a restart");
    }

    [RealFact]
    public Task Each_fault_is_the_only_finding_until_it_is_undone() => TryAsync(UsageFaults.All.Concat(PodFaults.All));

    [RealFact]
    public Task Each_broken_path_and_unserved_object_is_the_only_finding_until_it_is_undone() => TryAsync(ModelFaults.All);

    private async Task TryAsync(IEnumerable<Fault> faults)
    {
        await Cluster.BuildOnceAsync();
        foreach (var fault in faults)
        {
            Lab.Timeline.Note($"Fault {fault.Name}");
            string[] broken = fault.Place == Place.Worker ? [Worker.Machine.Name] : [];
            await RunAsync(fault, fault.Break);
            await Cluster.RunScriptAsync(fault.Trigger ?? "");

            var reading = await UntilAsync(one => one.Causes(fault, broken).Count > 0 && one.Complaints.Count() == 1);
            reading.Health.ShouldBe("degraded");
            reading.Harms(broken).ShouldBeEmpty();

            await Cluster.RunScriptAsync(fault.CleanUp ?? "");
            await RunAsync(fault, fault.Undo);
            await UntilAsync(one => one.IsHealthy);
        }
    }

    private Task<string> RunAsync(Fault fault, string script) =>
        fault.Place == Place.Worker ? Worker.RunAsync("sh", "-ec", script) : Cluster.RunScriptAsync(script);

    private async Task<Reading> UntilAsync(Func<Reading, bool> holds)
    {
        var reading = new Reading("");
        await Wait.UntilAsync(ReadAsync, Describe);
        return reading;

        async Task<bool> ReadAsync()
        {
            reading = Reading.Parse(await Lab.PrintAsync("status", Name, "--json"));
            Lab.Timeline.Note(Describe());
            return holds(reading);
        }

        string Describe() => $"The cluster is {reading.Health}. {string.Join(' ', reading.Complaints)}";
    }
}
