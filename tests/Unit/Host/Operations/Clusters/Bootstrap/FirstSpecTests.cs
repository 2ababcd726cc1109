using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Monitoring.Doctor;

namespace Masterplan.Host.Tests.Operations.Clusters.Bootstrap;

public sealed class FirstSpecTests
{
    [Fact]
    public void Production_has_protection_a_stable_ingress_and_a_bucket_in_another_zone()
    {
        foreach (var zone in FirstSpec.Zones)
        {
            var first = new FirstSpec("no") { Preset = FirstSpec.Production, Zone = zone }.WithNetworks("203.0.113.7, 198.51.100.0/24");

            var spec = ClusterSpecReader.Read(first.Yaml, "no");

            (spec.Zone, spec.Protected, spec.AddOns.Ingress, spec.AddOns.IngressElasticIp).ShouldBe((zone, true, "traefik", true));
            spec.Backup.Endpoint.ShouldMatch($"^https://sos-(?!{zone})");
            var isAbroad = !spec.Backup.Endpoint.Contains($"sos-{zone[..2]}", StringComparison.Ordinal);
            isAbroad.ShouldBe(zone is "bg-sof-1" or "hr-zag-1" or "es-mad-1");
            first.Yaml.ShouldContain(isAbroad ? "another country" : "same country");
            (spec.Backup.EveryMinutes, spec.Backup.EveryHours, spec.Backup.KeepWeekly).ShouldBe((15, 24, 6));
            spec.Access.OperatorCidrs.ShouldBe(["203.0.113.7/32", "198.51.100.0/24"]);
            (first.CostPerMonth, new FirstSpec("no").CostPerMonth).ShouldBe((373, 49));
            SpecWarnings.Of(spec).Concat(SpecWarnings.Of(new FirstSpec("no").Check())).ShouldBeEmpty();
        }
    }

    [Theory]
    [InlineData(FirstSpec.Trial)]
    [InlineData(FirstSpec.Production)]
    public void The_version_is_a_confirmed_release(string preset) =>
        new FirstSpec("no") { Preset = preset }.Check().Kubernetes.Version.ShouldBe("v1.36.8");

    [Fact]
    public void A_closed_API_admits_only_the_operator()
    {
        var first = new FirstSpec("no") { ClosesApi = true };

        var access = first.WithNetworks("203.0.113.7").Check().Access;

        (access.ApiElasticIp, access.ApiCidrs.Single()).ShouldBe((false, "203.0.113.7/32"));
        Should.Throw<ConfigurationException>(first.Check).Message.ShouldContain("--operator-cidr");
    }

    [Theory]
    [InlineData("trial", "", "ok", "is encrypted")]
    [InlineData("trial", "backend", "ok", "is encrypted")]
    [InlineData("production", "", "ok", "is encrypted")]
    [InlineData("production", "backend", "ok", "is encrypted")]
    [InlineData("production", "no: #1", "ok", "is encrypted")]
    public void The_doctor_says_that_each_preset_encrypts_pod_traffic(string preset, string network, string status, string text)
    {
        var first = new FirstSpec("no") { Preset = preset, PrivateNetwork = network };

        var line = DoctorLine.Of(NetworkCheck.Of(first.Check(), isBuilt: false));

        (first.Check().Network.Private, line.Status).ShouldBe((network, status));
        first.Check().Network.UsesWireGuard().ShouldBeTrue();
        line.Message.ShouldContain(text);
    }

    [Fact]
    public void Every_bad_answer_is_named()
    {
        var first = new FirstSpec("../x") { Preset = "huge", Zone = "mars" }.WithNetworks("1.2.3");

        Should.Throw<ConfigurationException>(first.Check).Message.ShouldMatch("(?s)--preset.*--zone.*name.*operatorCidrs");
    }
}
