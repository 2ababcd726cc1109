using System.Text.RegularExpressions;
using Masterplan.Rehearsals.Harness;
using Masterplan.Tests.Support;

namespace Masterplan.Rehearsals;

public sealed partial class DocumentedCommandsTests
{
    // The tour runs `simulate`, which needs a core of its own.
    [Fact(DisableParallelization = true)]
    [Trait("Length", "long")]
    public async Task The_tour_works_as_it_is_written()
    {
        await using var stage = Stage.OfProcesses();
        (await stage.BashAsync("./masterplan rehearsal start --speed 100")).ShouldSucceed();
        var page = await ReadAsync("getting-started.md");

        (await stage.BashAsync(Script(page, "## Build a cluster", "## Break it"))).ShouldSucceed();
        await BreakAndRepairAsync(stage, page);
        (await stage.BashAsync(Script(page, "## Simulate a month", "Next: "))).ShouldSucceed();
    }

    /// <summary>All but <c>./test</c>, which is what runs this test.</summary>
    [Fact]
    [Trait("Length", "long")]
    public async Task The_readme_works_as_it_is_written()
    {
        await using var stage = Stage.OfProcesses();
        var page = await ReadAsync("../README.md");
        Commands().Replace(page, "").Split("```").Where((_, index) => index % 2 == 1).ShouldAllBe(block => block.StartsWith("console") || block.StartsWith("json"));
        var lines = Script(page, "# Masterplan", "Licence").Split('\n').Where(line => !line.StartsWith("./test ", StringComparison.Ordinal));

        foreach (var line in lines.Where(line => line.Length > 0))
            (await stage.BashAsync(line)).ShouldSucceed();

        var withFault = string.Join('\n', page.Split('\n').Where(line => line.Contains("etcd.yaml")).Select(line => line["$ ".Length..]));
        (await stage.BashAsync(withFault)).ShouldSucceed().Output.ShouldContain("is still held by");
    }

    /// <summary>Slow, because the step must reach its deadline of 30 simulated minutes. The whole tour includes it.</summary>
    [Fact]
    [Trait("Length", "short")]
    public async Task The_tour_suspends_a_run_and_repairs_it()
    {
        await using var stage = Stage.OfProcesses();
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(workers: 4), "--speed", Stage.Speed)).ShouldSucceed();
        await BreakAndRepairAsync(stage, await ReadAsync("getting-started.md"));
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_way_to_a_real_cluster_works_in_a_rehearsal()
    {
        await using var stage = Stage.OfProcesses();
        (await stage.BashAsync("./masterplan rehearsal start --speed 100")).ShouldSucceed();
        var page = await ReadAsync("exoscale.md");
        var commands = Lines().Matches(page).Select(line => line.Value).ToList();
        commands[0].ShouldStartWith("./masterplan selftest");
        commands[1].ShouldStartWith("./masterplan init");
        commands[^1].ShouldStartWith("./masterplan teardown");
        (await stage.BashAsync(Answered(string.Join('\n', commands)))).ShouldSucceed();
    }

    [Fact]
    public async Task The_kubeconfig_of_a_ServiceAccount_has_only_its_rights_and_ends_with_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var admin = (await stage.RunAsync("kubeconfig", "demo", "--path")).ShouldSucceed().Output.Trim();
        var script = Script(await ReadAsync("tasks/kubectl-access.md"), "### Without an identity provider", "## SSH to a node");
        Task<Ended> ShellAsync(string lines) => stage.BashAsync($"export KUBECONFIG='{admin}' KUBECACHEDIR=$PWD/cache\n{lines}");
        Task<Ended> AsAdaAsync(string command) => ShellAsync($"kubectl --kubeconfig shop.kubeconfig {command}");

        (await ShellAsync($"kubectl create namespace shop\n{script}")).ShouldSucceed();

        (await AsAdaAsync("get pods")).ShouldSucceed();
        (await AsAdaAsync("get secrets")).ShouldExitWith(1).Errors.ShouldContain("forbidden");
        (await AsAdaAsync("get pods --namespace default")).ShouldExitWith(1).Errors.ShouldContain("forbidden");
        (await ShellAsync("kubectl delete serviceaccount ada --namespace shop")).ShouldSucceed();
        (await AsAdaAsync("get pods")).ShouldExitWith(1).Errors.ShouldContain("Unauthorized");
    }

    [Fact]
    public async Task Init_writes_a_spec_and_overwrites_none()
    {
        await using var stage = Stage.OfProcesses();
        (await stage.BashAsync("./masterplan init shop; echo '# mine' >>shop.yaml")).ShouldSucceed().Output.ShouldContain("CHF 49");

        (await stage.BashAsync("./masterplan init shop --preset production")).ShouldExitWith(2).Errors.ShouldContain("exists");

        (await stage.BashAsync("cat shop.yaml")).Output.ShouldMatch("(?s)standard.small.*# mine");
    }

    private static async Task BreakAndRepairAsync(Stage stage, string page)
    {
        var broken = (await stage.BashAsync(Script(page, "## Break it", "A step retries"))).ShouldExitWith(3);
        var id = SuspendedRun().Match(broken.Output).Groups[1].Value;
        var withId = page.Replace(" ID\n", $" {id}\n", StringComparison.Ordinal);

        var damage = (await stage.BashAsync(Script(withId, "A step retries", "## Repair it"))).ShouldSucceed();
        damage.Output.ShouldContain("NOSPACE");
        damage.Lines.Count(line => line.Text.Contains("etcd is full (database space exceeded)")).ShouldBe(1, damage.Output);
        damage.Output.ShouldNotContain("memberID");
        broken.Output.ShouldContain("Return etcd's unused space");

        var repaired = (await stage.BashAsync(Script(withId, "## Repair it", "## Simulate a month"))).ShouldSucceed();
        repaired.Output.ShouldContain($"run {id} succeeded");
    }

    private static Task<string> ReadAsync(string page) =>
        File.ReadAllTextAsync(Repository.PathOf("docs", page), TestContext.Current.CancellationToken);

    /// <summary>The code blocks marked "bash" between two texts of a page.</summary>
    private static string Script(string page, string from, string to)
    {
        var part = page[page.IndexOf(from, StringComparison.Ordinal)..page.IndexOf(to, StringComparison.Ordinal)];
        var script = string.Concat(Commands().Matches(part).Select(block => block.Groups[1].Value));
        script.ShouldNotBeEmpty();
        return Answered(script);
    }

    /// <summary>The pages are for a terminal, where these commands ask.</summary>
    private static string Answered(string script) => Asking().Replace(script, "$0 --yes");

    [GeneratedRegex(@"^\./masterplan (restore|master-replace|teardown) \S+", RegexOptions.Multiline)]
    private static partial Regex Asking();

    [GeneratedRegex("run ([0-9a-f]+) suspended")]
    private static partial Regex SuspendedRun();

    [GeneratedRegex(@"^\./masterplan [^\n]+", RegexOptions.Multiline)]
    private static partial Regex Lines();

    [GeneratedRegex("```bash\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Commands();
}
