using System.Net;
using System.Text.RegularExpressions;
using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

public sealed class TemplateTests
{
    private const string Shop = """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: shop}
        spec:
          selector: {matchLabels: {app: shop}}
          template:
            metadata: {labels: {app: shop}}
            spec: {containers: [{name: web, image: 'nginx:1'}]}
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_template_is_written_with_its_results_and_overwrites_nothing()
    {
        await using var stage = new Stage();
        var folder = $"{stage.Data}-files";

        var listed = (await stage.RunAsync("workflows", "templates")).ShouldSucceed();
        (await stage.RunAsync("workflows", "new", "report restarts", folder)).ShouldSucceed();
        File.Delete($"{folder}/restart-report.json");
        var again = (await stage.RunAsync("workflows", "new", "restart-report", folder)).ShouldExitWith(2);
        var unknown = (await stage.RunAsync("workflows", "new", "../deploy", folder)).ShouldExitWith(2);

        listed.Lines.Select(line => line["template"]).ShouldContain("deploy");
        again.Errors.ShouldContain("restart-report.results.yaml: It exists");
        unknown.Errors.ShouldContain("Choose one of add-one-worker, alert-drain");
        Directory.GetFiles(folder).Select(Path.GetFileName).ShouldBe(["restart-report.results.yaml"]);
    }

    [Fact]
    public async Task A_good_image_gets_200_and_a_bad_one_is_rolled_back_with_500_and_the_cause()
    {
        await using var stage = await StageWithAsync("deploy");
        await PublishAsync(stage, Step("ApplyObjects", new { manifest = Shop }));
        (await stage.RunAsync(Run)).ShouldSucceed();
        var key = await stage.KeyAsync();
        var remote = await stage.ServeAsync(Token);
        using var http = stage.Http(new(remote.Address));
        http.Timeout = Timeout.InfiniteTimeSpan;
        http.DefaultRequestHeaders.Add("Authorization", $"Bearer {key}");

        (await DeployAsync("shop", "nginx:2")).ShouldBe((HttpStatusCode.OK, "shop runs nginx:2."));
        var bad = await DeployAsync("shop", "private.example.org/shop:3");
        var unknown = await DeployAsync("shopp", "nginx:2");

        bad.Status.ShouldBe(HttpStatusCode.InternalServerError);
        bad.Text.ShouldMatch("shop runs nginx:2 again.*ImagePullBackOff.*pull access denied");
        unknown.Status.ShouldBe(HttpStatusCode.InternalServerError, unknown.Text);
        var runs = await stage.RunAsync("runs", "--search", "deploy");
        runs.Lines.Select(line => line["status"]).ShouldBe(["failed", "failed", "succeeded"]);

        async Task<(HttpStatusCode Status, string Text)> DeployAsync(string deployment, string image)
        {
            using var answer = await http.PostAsJsonAsync("/workflows/deploy", new { cluster = "demo", deployment, image }, Token);
            return (answer.StatusCode, await answer.Content.ReadAsStringAsync(Token));
        }
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("all is quiet", null)]
    [InlineData("a pod crashes", "demo: shop/web-1 has restarted 12 times.")]
    [InlineData("a cluster is down", "demo was not read. The step 'Get all pods' failed: The API")]
    public async Task The_restart_report_names_pods_and_clusters_that_need_attention(string name, string? line)
    {
        await using var stage = await StageWithAsync("restart-report");
        var messages = new List<string>();
        var channel = stage.Listen(async request => messages.Add(await new StreamReader(request.Request.Body).ReadToEndAsync(Token)));
        (await stage.PipeAsync(channel, "notifications", "add", "chat", "--kind", "webhook")).ShouldSucceed();

        var results = $"{stage.Data}-files/restart-report.results.yaml";
        (await stage.RunAsync("run", "Report restarts", "demo", "--results", results, "--case", name)).ShouldSucceed();

        var reports = messages.Where(text => text.Contains("restarted often")).Select(Regex.Unescape).ToList();
        reports.Count.ShouldBe(line is null ? 0 : 1);
        string.Concat(reports).ShouldContain(line ?? "");
    }

    private static async Task<Stage> StageWithAsync(string template)
    {
        var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("workflows", "new", template, $"{stage.Data}-files")).ShouldSucceed();
        (await stage.RunAsync("workflows", "apply", $"{stage.Data}-files")).ShouldSucceed().Errors.ShouldBeEmpty();
        return stage;
    }
}
