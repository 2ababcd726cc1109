using System.Net;
using Masterplan.Activities.Clusters.Plans;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Plans;
using Masterplan.Server.Pages.Forms;
using Microsoft.AspNetCore.Http;

namespace Masterplan.Host.Tests.Server.Pages;

public sealed class FormTests
{
    private static readonly Dictionary<string, IReadOnlyList<SpecChoice>> NoChoices = [];

    [Fact]
    public async Task A_new_cluster_has_lists_and_switches_and_keeps_its_values_through_a_fault_and_the_plan()
    {
        await using var server = await TestServer.StartWithCloudAsync();
        var form = await server.PageAsync("/clusters/new", AccessRole.Operator);
        foreach (var option in new[] { "de-fra-1", "standard.huge", "v1.37.1" })
            form.ShouldContain($"<option value=\"{option}\"");
        form.ShouldContain("role=\"switch\" checked data-path=\"addOns.volumes\"");

        var refused = await server.SubmitAsync("/clusters/new", AccessRole.Operator, ("name", "web"), ("spec", "masters: {count: 2}"));
        refused.Status.ShouldBe(HttpStatusCode.BadRequest);
        refused.Page.ShouldContain("<option value=\"2\" selected");

        (string, string)[] fields = [("name", "web"), ("spec", "zone: de-fra-1\nmasters: {count: 1}\nworkers: {count: 1}")];
        var plan = (await server.SubmitAsync("/clusters/new", AccessRole.Operator, fields)).Page.Text();
        plan.ShouldMatch("1 master, 1 worker .* cloud resources to create.* create instance web-master-1, web-worker-1");

        var back = await server.SubmitAsync("/clusters/new", AccessRole.Operator, [.. fields, ("back", "yes")]);
        back.Page.ShouldContain("<option value=\"de-fra-1\" selected");
    }

    [Fact]
    public async Task A_new_cluster_can_start_from_a_preset()
    {
        await using var server = await TestServer.StartWithCloudAsync();
        var offer = (await server.PageAsync("/clusters/new", AccessRole.Operator)).Text();
        offer.ShouldMatch("Trial .* CHF 49 a month Production .* CHF 373 a month Defaults");

        foreach (var (query, nodes) in new[] { ("?preset=trial", 1), ("?preset=production", 3), ("", 3) })
        {
            var form = await server.PageAsync($"/clusters/new{query}", AccessRole.Operator);
            var yaml = WebUtility.HtmlDecode(form.Split("</textarea>")[^2].Split('>')[^1]);

            var plan = await server.SubmitAsync($"/clusters/new{query}", AccessRole.Admin, ("name", "web"), ("spec", yaml));

            plan.Status.ShouldBe(HttpStatusCode.OK, plan.Page.Text());
            plan.Page.Text().ShouldMatch($"Nodes .* {nodes} masters?, ");
            plan.Page.ShouldNotContain("advisories");
            yaml.Contains("protected: true").ShouldBe(query.EndsWith("production"));
        }

        using var unknown = await server.SendAsync(HttpMethod.Get, "/clusters/new?preset=x", token: await server.TokenAsync(AccessRole.Admin));
        unknown.StatusCode.ShouldBe(HttpStatusCode.NotFound);
    }

    [Fact]
    public void Losses_come_first_in_a_plan_and_deletions_before_other_changes()
    {
        var preview = new BootstrapPreview("demo", "ch-gva-2", "v1.36.8", 1, 1, [])
        {
            Losses = ["The disk of demo-worker-1.", "A pod."],
            Warnings = ["A warning."],
            Steps = [new(null, PlannedStep.Change, "api", "Labelling"), new("demo-worker-1", PlannedStep.Delete, "api", "Deleting")],
        };

        var groups = new PlanView(new("demo", "Bootstrap cluster"), new(FormCollection.Empty, isConfirmed: false), ["An effect."], preview).Table.Groups;

        groups.Select(group => group.Title).ShouldBe(["Losses", "Warnings", "Changes"]);
        groups[0].Sentences.ShouldBe(["The disk of demo-worker-1.", "A pod."]);
        groups[2].Rows.Select(row => row.Action).ShouldBe([PlannedStep.Delete, PlannedStep.Change]);
    }

    [Fact]
    public void Controls_show_what_is_written_in_any_spelling_and_lock_what_cannot_change()
    {
        var yaml = "workers: {disk_gib: 20, labels: {tier: 'a b'}}\nworkerPools: [{name: gpu}]";
        var form = new SpecForm(yaml, new ClusterSpec { Zone = "at-vie-1" }, NoChoices);

        var controls = form.MainGroups.SelectMany(group => group.Controls).ToDictionary(control => control.Path);
        controls["workers.diskGib"].Value.ShouldBe("20");
        controls["workers.labels"].Value.ShouldBe("tier=a b");
        (controls["zone"].Value, controls["zone"].IsLocked).ShouldBe(("at-vie-1", true));
        form.Pools.ShouldHaveSingleItem().Controls[0].Value.ShouldBe("gpu");
    }

    [Fact]
    public void Settings_have_no_control_and_keep_their_source_for_the_script()
    {
        var yaml = "workers:\n  sysctls:\n    net.a: 1,2\n  kubelet: {a: '1', b: 1}\n  files: [{mode: 0600, content: \"a\\n\"}]";
        var form = new SpecForm(yaml, null, NoChoices);

        var paths = form.MainGroups.Concat(form.OtherGroups).SelectMany(group => group.Controls).Select(control => control.Path);
        paths.Select(path => path.Split('.')[^1]).Intersect(["sysctls", "kubelet", "files", "flags", "featureGates"]).ShouldBeEmpty();
        var workers = form.Written!["workers"]!;
        ($"{workers["sysctls"]!["net.a"]}", $"{workers["kubelet"]!["a"]}", $"{workers["kubelet"]!["b"]}").ShouldBe(("1,2", "\"1\"", "1"));
        ($"{workers["files"]![0]!["mode"]}", $"{workers["files"]![0]!["content"]}").ShouldBe(("0600", "\"a\\n\""));
    }

    [Theory]
    [InlineData("masters: [")]
    [InlineData("a: &a {count: 1}\nmasters: *a")]
    [InlineData("zone: a\nzone: b")]
    [InlineData("zone: a\n---\nzone: b")]
    [InlineData("zone: !!str 1")]
    [InlineData("[[[[[[[[[[[[[[[[[[[[")]
    [InlineData("just words")]
    public void Yaml_that_the_fields_cannot_write_again_is_left_alone(string yaml) => new SpecForm(yaml, null, NoChoices).Written.ShouldBeNull();
}
