using System.Text.RegularExpressions;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;
using Masterplan.Tests.Support;

namespace Masterplan.Scenarios.Apply;

public sealed partial class PipelineKeyTests
{
    private const string Rule = "access: {firewallRules: [{ports: [9100], cidrs: [198.51.100.7]}]}";
    private const string Manifest = "manifests: [{name: note, content: '{apiVersion: v1, kind: ConfigMap, metadata: {name: note}}'}]";
    private const string Sha256 = "0000000000000000000000000000000000000000000000000000000000000000";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Length", "long")]
    public async Task Pipeline_of_the_manual_creates_and_changes_a_cluster_with_its_two_keys()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var remote = await stage.ServeAsync(Token);
        var page = await File.ReadAllTextAsync(Repository.PathOf("docs", "tasks", "gitops.md"), Token);
        var keys = new Dictionary<string, string>();
        foreach (var parts in KeyCreation().Matches(page).Select(match => match.Groups))
            keys[parts[1].Value] = (await stage.SucceedAsync(parts[2].Value)).Summary.Text.Trim();

        var jobs = Job().Matches(page).Select(match => (Key: keys[match.Groups[1].Value], Command: match.Groups[2].Value)).ToList();
        jobs.Count.ShouldBe(2);
        foreach (var more in new[] { "", $"{Rule}\n{Manifest}" })
        {
            var spec = stage.Write($"{File.ReadAllText(stage.Spec())}\n{more}");
            foreach (var (key, command) in jobs)
            {
                var words = command.Split(' ').Select(word => word switch { "prod.yaml" => spec, "prod.plan" => $"{spec}.plan", _ => word });
                (await (remote with { Key = key }).RunAsync(words)).ShouldSucceed();
            }
        }

        var history = (await stage.SucceedAsync("spec prod --history")).Lines;
        history.Select(line => line["author"]).ShouldBe(["key deploy", "key deploy"]);
        history[0].Text.ShouldContain("9100");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("hooks: [{name: a, after: a}]", "hooks")]
    [InlineData("triggers: [{name: a, workflow: cluster-backup, cron: '0 0 * * *'}]", "triggers")]
    [InlineData("addOns: {volumes: true}", "addOns.volumes")]
    [InlineData("backup: {bucket: other, endpoint: 'https://s3.example.org'}", "backup.endpoint")]
    [InlineData("workerPools: [{name: spy, count: 1, privateNetworks: [backend]}]", "workerPools[0].privateNetworks")]
    [InlineData("operatingSystem: {version: 4800.1.0, imageUrl: 'https://example.org/a.img', imageMd5: '00000000000000000000000000000000'}", "operatingSystem.imageUrl")]
    [InlineData("artifacts: {mirror: 'http://mirror.example.org'}", "artifacts.mirror")]
    [InlineData($"manifests: [{{name: a, url: 'http://files.example.org/a', sha256: '{Sha256}'}}]", "manifests[0].url")]
    public async Task Neither_key_applies_a_field_that_reaches_further(string field, string path)
    {
        await using var stage = new Stage();
        var (deploy, review) = await KeysAsync(stage);
        var spec = field.StartsWith("addOns") ? stage.Spec(more: field) : stage.Write($"{File.ReadAllText(stage.Spec())}\n{field}");
        if (path == "hooks")
            await Runbooks.Runbook.ImportAsync(stage, Runbooks.Runbook.Definition([]).Replace("mine", "a"));

        foreach (var command in new[] { "apply", "bootstrap" })
        {
            var refusal = (await deploy.RunAsync(command, "demo", "--spec", spec, "--yes")).ShouldExitWith(2);
            refusal.Errors.ShouldContain($"{path}: Only an admin of this host may");
            (await review.RunAsync(command, "demo", "--spec", spec, "--yes")).ShouldExitWith(16);
        }

        (await stage.SucceedAsync("spec demo --history")).Lines.ShouldHaveSingleItem();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Key_of_a_pipeline_gains_nothing_elsewhere()
    {
        await using var stage = new Stage();
        var (deploy, _) = await KeysAsync(stage);
        string[] commands = [$"apply other --spec {stage.Spec()}", "keys", "keys add more", "users", "unprotect demo", "ssh-key demo"];

        foreach (var command in commands)
            (await deploy.RunAsync(command.Split(' '))).ExitCode.ShouldBeOneOf([2, 16], command);

        (await stage.SucceedAsync("status")).Lines.ShouldHaveSingleItem();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Key_for_plans_lists_every_field_but_downloads_and_tries_nothing()
    {
        await using var stage = new Stage();
        var (_, review) = await KeysAsync(stage);
        var downloads = 0;
        var url = stage.Listen(_ =>
        {
            downloads++;
            return Task.CompletedTask;
        });
        var spec = stage.Write($"{File.ReadAllText(stage.Spec())}\n{Rule}\nmanifests: [{{name: a, url: '{url}', sha256: '{Sha256}'}}]");

        foreach (var command in new[] { "apply", "bootstrap" })
        {
            var plan = (await review.RunAsync(command, "demo", "--spec", spec, "--dry-run")).ShouldSucceed();
            plan.Output.ShouldContain("9100");
            plan.Output.ShouldContain("manifests[a].url");
        }

        downloads.ShouldBe(0);
    }

    private static async Task<(Remote Deploy, Remote Review)> KeysAsync(Stage stage)
    {
        await stage.BootstrapAsync();
        var remote = await stage.ServeAsync(Token);
        var deploy = await stage.SucceedAsync("keys add deploy --role admin --cluster demo");
        var review = await stage.SucceedAsync("keys add review --plan-only");
        return (remote with { Key = deploy.Summary.Text.Trim() }, remote with { Key = review.Summary.Text.Trim() });
    }

    [GeneratedRegex(@"\$ (\w+)=\$\(\./masterplan (keys add [^)]+)\)")]
    private static partial Regex KeyCreation();

    [GeneratedRegex(@"MASTERPLAN_API_KEY=\$(\w+) masterplan (.+)")]
    private static partial Regex Job();
}
