using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Records.Migrations;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Monitoring.Status;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Api;

public sealed class StoredSpecsTests : IAsyncLifetime
{
    private const string Small = "masters: {count: 1} # mine\nworkers: {count: 1}\n";
    private TestServer _server = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _server = await TestServer.StartWithCloudAsync();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Theory]
    [InlineData("masters: [", "cannot be read", true)]
    [InlineData("maintenance: {timeZone: Moon/Base}", "Moon/Base", false)]
    public async Task A_broken_cluster_is_shown_beside_the_others(string yaml, string why, bool isListed)
    {
        await StoreAsync("broken", yaml, resolved: null);
        await StoreAsync("sound", Small, resolved: null);
        var all = await _server.Services.GetRequiredService<ClusterWatch>().AllAsync(Token);
        all.Select(status => (status.Cluster, status.Problem is null)).ShouldBe([("broken", false), ("sound", true)]);
        JsonNode.Parse(await GetAsync("/api/clusters/broken"))!["problem"]!.ToString().ShouldContain(why);
        JsonNode.Parse(await GetAsync("/api/clusters"))!.AsArray().Select(line => line!["problem"] is not null).ShouldBe([isListed, false]);
        var page = await GetAsync("/");
        page.ShouldContain(why);
        page.ShouldContain("sound-master-1");
        (await GetAsync("/clusters/broken/spec")).ShouldContain(yaml);
    }

    [Fact]
    public async Task Only_a_bootstrap_with_a_spec_starts_for_a_cluster_without_a_usable_one()
    {
        await StoreAsync("demo", "masters: [", resolved: null);
        foreach (var workflow in new[] { "cluster-teardown", "cluster-backup", "cluster-bootstrap" })
            (await PostAsync($"/workflows/{workflow}", new() { ["cluster"] = "demo" }, HttpStatusCode.BadRequest))
                ["detail"]!.ToString().ShouldContain("is broken");
        await PostAsync("/workflows/cluster-bootstrap", new() { ["cluster"] = "demo", ["spec"] = Small }, HttpStatusCode.Accepted);
    }

    [Fact]
    public async Task A_cluster_with_an_unreadable_secret_is_shown_as_broken()
    {
        await StoreAsync("demo", Small, resolved: null);
        await ChangeAsync(database => database.Secrets.Add(new() { Name = "clusters/demo/ssh", Content = [1, 2, 3] }));
        var status = JsonNode.Parse(await GetAsync("/api/clusters/demo"))!;
        status["problem"]!.ToString().ShouldContain("clusters/demo/ssh");
        status["nodes"]!.AsArray().Count.ShouldBe(2);
    }

    [Fact]
    public async Task Newer_defaults_are_mentioned_and_planned_only_on_request()
    {
        await StoreAsync("demo", Small, Format0Specs.Migrate(Small, "demo").Resolved);
        (await GetAsync("/api/clusters")).ShouldContain("newer defaults");
        (await GetAsync("/")).ShouldContain("etcd.version: v3.6.15");
        (await GetAsync("/clusters/demo/spec")).ShouldContain("name=\"AdoptDefaults\"");
        var kept = await PostAsync("/api/clusters/demo/plan", new() { ["spec"] = Small }, HttpStatusCode.OK);
        kept["changes"]!.AsArray().ShouldBeEmpty();
        kept["newerDefaults"]!.AsArray().Select(newer => $"{newer!["field"]}").ShouldContain("etcd.version");
        var adopted = await PostAsync("/api/clusters/demo/plan", new() { ["adoptDefaults"] = true }, HttpStatusCode.OK);
        adopted["changes"]!.ToJsonString().ShouldContain("etcd.version");
        adopted["steps"]!.ToJsonString().ShouldContain("infra-etcd.service");
        adopted["newerDefaults"]!.AsArray().Select(newer => $"{newer!["field"]}")
            .ShouldBe(["addOns.ingress", "addOns.volumes", "addOns.networkPolicies", "addOns.loadBalancers", "addOns.trafficProbe", "maintenance.extraReplicas", "repair.enabled"]);
    }

    [Fact]
    public async Task A_plan_warns_that_a_cluster_of_the_first_release_is_reconfigured()
    {
        await StoreAsync("demo", Small, Format0Specs.Migrate(Small, "demo").Resolved);
        _server.Services.GetRequiredService<ClusterSecrets>().SaveCertificates("demo", CertificateHolders.People,
            new Dictionary<string, IssuedCertificate> { [CertificateProfiles.SuperAdmin] = new CertificateFactory(TimeProvider.System).CreateAuthority("old") });
        (await PostAsync("/api/clusters/demo/plan", [], HttpStatusCode.OK))["warnings"]!.ToString().ShouldContain("restarts etcd");
    }

    [Fact]
    public async Task An_operator_may_apply_the_printed_spec_but_not_choose_an_image()
    {
        await StoreAsync("demo", Small, Format0Specs.Migrate(Small, "demo").Resolved);
        (await GetAsync("/api/clusters/demo/spec")).ShouldBe(Small);
        var resolved = await GetAsync("/api/clusters/demo/spec?resolved=true");
        var foreign = resolved.Replace("registry.k8s.io/pause", "example.org/pause", StringComparison.Ordinal);
        const string Bootstrap = "/workflows/cluster-bootstrap";
        (await PostAsync(Bootstrap, new() { ["cluster"] = "demo", ["spec"] = foreign }, HttpStatusCode.BadRequest))
            ["errors"]!.AsObject().Select(error => error.Key).ShouldBe(["spec.images.pause"]);
        await PostAsync(Bootstrap, new() { ["cluster"] = "demo", ["spec"] = resolved, ["adoptDefaults"] = true }, HttpStatusCode.Accepted);
    }

    private Task StoreAsync(string name, string yaml, string? resolved) => ChangeAsync(database => database.Clusters.Add(
        new() { Name = name, SpecYaml = yaml, Resolved = resolved, Version = "v1.36.8", CreatedAt = DateTimeOffset.UnixEpoch }));

    private async Task ChangeAsync(Action<ClusterDatabase> change)
    {
        await using var database = await _server.Services.GetRequiredService<IDbContextFactory<ClusterDatabase>>()
            .CreateDbContextAsync(Token);
        change(database);
        await database.SaveChangesAsync(Token);
    }

    private async Task<string> GetAsync(string path)
    {
        using var answer = await _server.SendAsync(HttpMethod.Get, path, token: await _server.TokenAsync(AccessRole.Operator));
        var text = await answer.Content.ReadAsStringAsync(Token);
        answer.StatusCode.ShouldBe(HttpStatusCode.OK, text);
        return text;
    }

    private async Task<JsonNode> PostAsync(string path, JsonObject body, HttpStatusCode expected)
    {
        var token = await _server.TokenAsync(AccessRole.Operator);
        using var answer = await _server.SendAsync(HttpMethod.Post, path, body.ToJsonString(), token);
        var text = await answer.Content.ReadAsStringAsync(Token);
        answer.StatusCode.ShouldBe(expected, text);
        return JsonNode.Parse(text)!;
    }
}
