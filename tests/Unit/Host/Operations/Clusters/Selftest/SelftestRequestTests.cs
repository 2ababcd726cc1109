using Masterplan.Activities.Cloud.Selftest;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Commands;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Clusters.Selftest;

namespace Masterplan.Host.Tests.Operations.Clusters.Selftest;

public sealed class SelftestRequestTests
{
    private const string Name = "selftest-1";

    [Fact]
    public void Refusal_names_every_fault()
    {
        var request = new SelftestRequest("workers: {cuont: 1}", Version: "1.36", Bucket: "Not a bucket");

        var refusal = Should.Throw<ConfigurationException>(() => Read(request, isRehearsal: false));

        refusal.Faults.Select(fault => fault.Path).ShouldBe(["workers.cuont", "--operator-cidr", "--to", "--bucket", "--bucket"]);
    }

    [Theory]
    [InlineData("v1.36.8", false)]
    [InlineData("v1.36.4", false)]
    [InlineData("v1.38.0", false)]
    [InlineData("v1.36.9", true)]
    [InlineData("v1.37.1", true)]
    public void Target_is_one_upgrade_away(string version, bool isTaken) =>
        (Record.Exception(() => Read(new(Version: version))) is null).ShouldBe(isTaken);

    [Fact]
    public void Spec_of_production_lends_nothing_that_belongs_to_that_cluster()
    {
        var production = new FirstSpec("prod") { Preset = FirstSpec.Production, Zone = "de-fra-1" }.WithNetworks("203.0.113.7");
        var yaml = (production with { PrivateNetwork = "backend" }).Yaml + "\nworkerPools: [{name: web, count: 9}]";

        var spec = ClusterSpecReader.Read(Read(new(yaml), isRehearsal: false).Spec, Name);

        (spec.Zone, spec.Access.OperatorCidrs.Single()).ShouldBe(("de-fra-1", "203.0.113.7/32"));
        (spec.Protected, spec.Backup.Bucket, spec.Network.Private).ShouldBe((false, "", ""));
        new ClusterPlan(spec.WithThreeMasters()).AllNodes.Count().ShouldBe(4);
    }

    [Fact]
    public void Two_hours_cost_less_than_a_franc() =>
        SelftestOffer.Of(Read(new()), isUnfinished: false).CostPerHour.ShouldBeInRange(0.1m, 0.49m);

    [Theory]
    [InlineData("", true)]
    [InlineData("""{"stages": [], "unexpectedAnswers": []}""", true)]
    [InlineData("""{"stages": []}""", false)]
    [InlineData("[1]", false)]
    [InlineData("name: prod", false)]
    public void Report_replaces_only_an_earlier_report(string content, bool isTaken)
    {
        using var folder = new TemporaryFolder();
        var path = Path.Combine(folder.Path, "report.json");
        File.WriteAllText(path, content);

        var refusal = Record.Exception(new ReportFile(new(path)).Check);

        (refusal?.GetType()).ShouldBe(isTaken ? null : typeof(ConfigurationException));
        File.ReadAllText(path).ShouldBe(content);
    }

    private static SelftestRecord Read(SelftestRequest request, bool isRehearsal = true) =>
        request.ToRecord(Name, isRehearsal, hasBucketKey: false, DateTimeOffset.UnixEpoch);
}
