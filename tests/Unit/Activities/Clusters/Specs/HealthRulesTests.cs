using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class HealthRulesTests
{
    [Fact]
    public void Every_fault_is_reported_with_its_path_and_no_secret_is_quoted()
    {
        var refused = Should.Throw<ConfigurationException>(() => ClusterSpecReader.Read("""
            kubernetes: {autoUpgrade: true, autoUpgradeAfterDays: 91}
            health:
              watchMinutes: 0
              http:
              - {name: a, url: 'https://ada:hunter2@example.org', status: 99}
              - {name: a, url: 'https://example.org', authorization: Bearer hunter2}
              - {name: b, url: 'http://shop.default.svc', authorization: 'Bearer ${secret:token}'}
              prometheus:
              - {name: c, url: example.org, query: up}
              - {name: d, url: 'https://example.org', query: up, min: 2, max: 1}
              - {name: e, url: 'https://example.org', max: 5%}
              jobs: [{name: F, command: echo hello}]
            """, "demo"));

        refused.Faults.Select(fault => fault.Path.Replace("health.", "", StringComparison.Ordinal)).ShouldBe(
            [
                "kubernetes.autoUpgrade", "kubernetes.autoUpgradeAfterDays", "watchMinutes", "http[0].url", "http[0].status", "http[1].name",
                "http[1].authorization", "http[2].authorization", "prometheus[0].url", "prometheus[0].min", "prometheus[1].max",
                "prometheus[2].query", "prometheus[2].max", "jobs[0].name", "jobs[0].image", "jobs[0].command",
            ],
            ignoreOrder: true);
        refused.Message.ShouldNotContain("hunter2");
    }

    [Fact]
    public void Checks_are_for_admins_and_their_secrets_must_be_stored()
    {
        var spec = ClusterSpecReader.Read("""
            kubernetes: {autoUpgrade: Patch, autoUpgradeAfterDays: 3d}
            health:
              http: [{name: a, url: 'https://example.org', authorization: 'Bearer ${secret:token}'}]
              prometheus: [{name: b, url: 'http://prometheus.monitoring.svc:9090', query: up, min: 1}]
              jobs: [{name: c, image: busybox, command: [sh, -c, "date\ndate"]}]
            """, "demo");

        SpecChanges.ForAdmins(ClusterSpecReader.Read("", "demo"), spec).ShouldBe(["health.http", "health.prometheus", "health.jobs"]);
        SecretReferences.Of(spec).ShouldBe([("health.http[0].authorization", "token")]);
    }
}
