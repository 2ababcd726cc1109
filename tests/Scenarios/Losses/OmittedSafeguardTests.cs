using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Plan;
using Masterplan.Scenarios.Rules;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Losses;

[Trait("Length", "long")]
public sealed class OmittedSafeguardTests
{
    private const string Closed = "access: {apiElasticIp: false, apiCidrs: [127.0.0.0/8]}";

    private const string DefaultsOfEarlierReleases = """
        UPDATE Clusters SET Resolved =
            json_replace(Resolved, '$.defaults."network.encryption"', 'none', '$.defaults."backup.volumes"', json('[]'))
        """;

    /// <summary>By the field: a spec that has the safeguard, one that omits it, and one that ends it on purpose.</summary>
    private static readonly Dictionary<string, (string On, string Omitted, string Off)> Specs = new()
    {
        ["protected"] = ("protected: true", "", "protected: false"),
        ["network.encryption"] = ("network: {encryption: wireguard}", "network: {encryption: }", "network: {encryption: none}"),
        ["access.apiCidrs"] = (Closed, "access: {apiElasticIp: false}", "access: {apiElasticIp: false, apiCidrs: [0.0.0.0/0]}"),
        ["access.apiElasticIp"] = ("access: {apiElasticIp: false}", "access: {}", "access: {apiElasticIp: true}"),
        ["access.ingressCidrs"] = ("access: {ingressCidrs: [127.0.0.0/8]}", "", "access: {ingressCidrs: [0.0.0.0/0]}"),
        ["kubernetes.podSecurity.level"] = ("kubernetes: {podSecurity: {level: restricted}}", "", "kubernetes: {podSecurity: {level: baseline}}"),
        ["backup.bucket"] = ("backup: {bucket: copies}", "backup: {keep: 7}", "backup: {bucket: ''}"),
        ["backup.volumes"] = ("backup: {volumes: [{namespace: shop}]}", "", "backup: {volumes: []}"),
        ["maintenance.freezes"] = ("maintenance: {freezes: [2099-12-24]}", "", "maintenance: {freezes: []}"),
    };

    public static TheoryData<string> Fields => [.. SpecSafeguard.All.Select(safeguard => safeguard.Path)];

    [Theory]
    [MemberData(nameof(Fields))]
    public async Task Only_a_written_value_or_a_yes_ends_a_safeguard(string field)
    {
        var (on, omitted, off) = Specs[field];
        await using var stage = new Stage { SaysYes = false };
        await stage.BootstrapAsync(SpecWith(stage, on));
        stage.ChangeDatabase(DefaultsOfEarlierReleases);

        foreach (var command in (string[])["bootstrap", "apply"])
        {
            var refused = (await stage.RunAsync(command, "demo", "--spec", SpecWith(stage, omitted))).ShouldExitWith(2);
            refused.Errors.ShouldContain($"The spec omits {field}, so ");
        }

        await stage.SucceedAsync($"apply demo --spec {SpecWith(stage, off)}");
    }

    [Theory]
    [InlineData("maintenance: {freezes: [2020-12-24]}")]
    [InlineData("kubernetes: {podSecurity: {level: privileged}}")]
    public async Task An_omission_that_weakens_nothing_is_no_loss(string fields)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(SpecWith(stage, fields));

        (await stage.SucceedAsync($"plan demo --spec {SpecWith(stage, "")}")).Part("losses").ShouldBeEmpty();
    }

    private static string SpecWith(Stage stage, string fields) => stage.Spec(more: $"{Desk.WithVolumes}\n{fields}");
}
