using System.Net;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Pages;

public sealed class ClusterPageTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private const string WithPool = "masters: {count: 1}\nworkers: {count: 1}\nworkerPools: [{name: gpu, count: 2, diskGib: 77}]\n";

    private TestServer Server => shared.Server;

    [Fact]
    public async Task Nodes_are_listed_by_pool_and_counts_have_the_right_plural()
    {
        await StoreAsync("pools", WithPool);

        var text = (await Server.PageAsync("/clusters/pools")).Text();

        text.ShouldContain("1 master, 3 workers");
        text.ShouldMatch("Masters .* pools-master-1 .* Workers .* pools-worker-1 .* Pool gpu 0 of 2 ready .* pools-gpu-1 .* pools-gpu-2");
        text.ShouldMatch(@"Cost a month CHF \d+");
    }

    [Fact]
    public async Task Viewers_see_the_spec_operators_the_actions_too_and_only_admins_the_kubeconfig()
    {
        await StoreAsync("roles", WithPool);
        string[] parts = ["diskGib: 77", "/clusters/roles/teardown", "/api/clusters/roles/kubeconfig"];

        foreach (var (role, count) in new[] { (AccessRole.Viewer, 1), (AccessRole.Operator, 2), (AccessRole.Admin, 3) })
        {
            var page = await Server.PageAsync("/clusters/roles", role);
            parts.Where(page.Contains).ShouldBe(parts.Take(count));
        }
    }

    [Fact]
    public async Task The_first_page_has_a_row_for_each_of_thirty_clusters_and_names_a_common_problem_once()
    {
        await using var server = await TestServer.StartAsync();
        for (var number = 1; number <= 30; number++)
            await server.Services.GetRequiredService<ClusterRegistry>().AcceptAsync($"c{number}", "", TestContext.Current.CancellationToken);

        var page = await server.PageAsync("/");

        (page.Split("<tr id=\"cluster-").Length - 1).ShouldBe(30);
        (page.Text().Split("Nodes are not ready").Length - 1).ShouldBe(1);
    }

    [Fact]
    public async Task A_cluster_called_new_has_a_page_and_the_form_stays_closed_to_viewers()
    {
        await StoreAsync("new", WithPool);

        (await Server.PageAsync("/")).ShouldContain("href=\"/clusters/new?existing\"");
        (await Server.PageAsync("/clusters/new?existing")).ShouldContain("new-gpu-1");
        using var form = await Server.SendAsync(HttpMethod.Get, "/clusters/new", token: await Server.TokenAsync(AccessRole.Viewer));
        form.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
    }

    [Fact]
    public async Task An_unknown_cluster_is_not_found()
    {
        using var answer = await Server.SendAsync(HttpMethod.Get, "/clusters/none", token: await Server.TokenAsync(AccessRole.Viewer));
        answer.StatusCode.ShouldBe(HttpStatusCode.NotFound);
    }

    [Fact]
    public async Task Actions_are_grouped_and_the_dangerous_ones_come_last()
    {
        await StoreAsync("menus", WithPool);

        var text = (await Server.PageAsync("/clusters/menus", AccessRole.Operator)).Text();

        text.ShouldMatch("Backups Back up Verify a backup Undelete Restore Maintenance .* Danger zone Remove worker .* Tear down");
    }

    [Fact]
    public async Task A_form_releases_the_lock_of_a_run_that_has_ended()
    {
        const string Form = "/clusters/locked/unlock";
        await StoreAsync("locked", WithPool);
        var locks = Server.Services.GetRequiredService<DisruptionLock>();
        await locks.TakeAsync("locked", "5f1c", "a test", TestContext.Current.CancellationToken);
        (await Server.PageAsync("/clusters/locked", AccessRole.Operator)).ShouldContain($"{Form}?holder=5f1c");

        (await Server.SubmitAsync(Form, AccessRole.Operator)).Status.ShouldBe(HttpStatusCode.BadRequest);
        await Server.SubmitAsync(Form, AccessRole.Operator, ("holder", "5f1c"));

        (await locks.FindAsync("locked", TestContext.Current.CancellationToken)).ShouldBeNull();
    }

    [Fact]
    public async Task A_workflow_whose_step_names_a_cluster_is_no_action_of_another()
    {
        const string Bound = """
            {"definitionId":"bound","inputs":[{"name":"Cluster","type":"String"}],"root":{"id":"BackUp","type":"Masterplan.BackupEtcd",
             "version":1,"cluster":{"typeName":"String","expression":{"type":"Literal","value":"prod"}}}}
            """;
        await StoreAsync("prod", WithPool);
        await StoreAsync("staging", WithPool);

        await Server.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(Bound, TestContext.Current.CancellationToken);

        (await Server.PageAsync("/clusters/prod", AccessRole.Operator)).ShouldContain("/workflows/bound");
        (await Server.PageAsync("/clusters/staging", AccessRole.Operator)).ShouldNotContain("/workflows/bound");
    }

    private Task StoreAsync(string name, string yaml) =>
        Server.Services.GetRequiredService<ClusterRegistry>().AcceptAsync(name, yaml, TestContext.Current.CancellationToken);
}
