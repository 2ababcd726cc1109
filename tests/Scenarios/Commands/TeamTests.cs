using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Commands;

/// <summary>Several people work through one server, with their own rights.</summary>
public sealed class TeamTests
{
    private const string Small = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Keys_for_a_cluster_and_for_plans_do_their_work_and_no_other()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var remote = await stage.ServeAsync(Token);
        var limited = remote with { Key = await KeyAsync(stage, "ci", "--cluster", "demo") };
        var review = remote with { Key = await KeyAsync(stage, "review", "--plan-only", "--days", "2w") };
        var spec = stage.Spec(workers: 2);

        (await review.RunAsync("plan", "demo", "--spec", spec)).ShouldSucceed();
        (await review.RunAsync("apply", "demo", "--spec", spec, "--dry-run")).ShouldSucceed();
        (await review.RunAsync("apply", "demo", "--spec", spec, "--yes")).ShouldExitWith(16).Errors.ShouldContain("only for plans");
        (await review.RunAsync("backup", "demo")).ShouldExitWith(16).Errors.ShouldContain("only for plans");
        (await limited.RunAsync("keys")).ShouldExitWith(16).Errors.ShouldContain("this needs the role Admin");
        (await limited.RunAsync("apply", "demo", "--spec", spec, "--yes")).ShouldSucceed();
        (await limited.RunAsync("bootstrap", "other", "--spec", spec)).ShouldExitWith(16).Errors.ShouldContain("is limited to demo");
        (await stage.RunAsync("keys", "add", "typo", "--cluster", "dmeo")).ShouldExitWith(2).Errors.ShouldContain("Known clusters: demo");

        // --data overrides the setting, and the harness gives it to every command without --server.
        stage.Environment["MASTERPLAN_SERVER"] = "nonsense";
        (await stage.RunAsync("keys")).ShouldSucceed().Output.ShouldContain("only for demo; created by");
    }

    [Theory]
    [InlineData("restore demo --yes")]
    [InlineData("teardown demo --yes")]
    [InlineData("apply demo --spec WITHOUT --yes")]
    [InlineData("bootstrap demo --spec WITHOUT --yes")]
    [Trait("Length", "long")]
    public async Task A_loss_waits_for_a_second_person(string command)
    {
        await using var stage = new Stage();
        var ada = await GuardedAsync(stage);
        var bob = ada with { Key = await KeyOfUserAsync(stage, ada, "bob") };
        using var waiting = ada.Start(command.Replace("WITHOUT", stage.Spec()).Split(' '));
        var (approval, run) = await QuestionAsync(stage);

        (await ada.RunAsync("approvals", "approve", approval)).ShouldExitWith(16).Errors.ShouldContain("'ada' is the first one");
        (await stage.ChangesAsync(run)).ShouldBeEmpty();
        (await bob.RunAsync("approvals", "approve", approval)).ShouldSucceed();

        (await waiting.EndAsync()).ShouldSucceed();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_servers_own_machine_approves_in_an_emergency_and_the_audit_log_says_so()
    {
        await using var stage = new Stage();
        await GuardedAsync(stage);
        (await stage.RunAsync("forget", "demo", "--yes")).ShouldExitWith(2).Errors.ShouldContain("secondPerson");
        using var waiting = stage.Start("restore", "demo", "--yes");
        var (approval, _) = await QuestionAsync(stage);

        (await stage.RunAsync("approvals", "approve", approval)).ShouldExitWith(16).Errors.ShouldContain("--reason");
        (await stage.RunAsync("approvals", "approve", approval, "--reason", "Nobody answers")).ShouldSucceed();

        (await waiting.EndAsync()).ShouldSucceed();
        (await stage.RunAsync("audit")).Output.ShouldContain("Reason: Nobody answers; Emergency");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_late_rejection_is_not_reported_as_a_timeout()
    {
        await using var stage = new Stage();
        var ada = await GuardedAsync(stage);
        using var waiting = ada.Start("apply", "demo", "--spec", stage.Spec(), "--yes");
        var (approval, _) = await QuestionAsync(stage);
        var late = stage.Clock.GetUtcNow().AddHours(1);
        await stage.UntilAsync(() => Task.FromResult(stage.Clock.GetUtcNow() > late));

        (await ada.RunAsync("approvals", "reject", approval)).ShouldSucceed();

        (await waiting.EndAsync()).ShouldExitWith(14).Output.ShouldNotContain("Not done after");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_removal_of_a_user_names_their_keys_and_kubeconfigs_and_revokes_the_keys_that_are_not_kept()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var remote = await stage.ServeAsync(Token);
        var ada = remote with { Key = await KeyOfUserAsync(stage, remote, "ada") };
        var bob = remote with { Key = await KeyOfUserAsync(stage, remote, "bob") };
        (await ada.RunAsync("kubeconfig", "demo", "--days", "30")).ShouldSucceed();

        var ofAda = (await stage.RunAsync("users", "remove", "ada")).ShouldSucceed().Errors;
        var ofBob = (await stage.RunAsync("users", "remove", "bob", "--keep-key", "of-bob")).ShouldSucceed().Errors;

        ofAda.ShouldContain("'of-ada' (Admin) was revoked");
        ofAda.ShouldContain($"for cluster 'demo' may be valid until {stage.Clock.GetUtcNow().AddDays(30):yyyy-MM-dd}");
        ofBob.ShouldContain("'of-bob' (Admin) still works");
        ofBob.ShouldNotContain("kubeconfig");
        (await ada.RunAsync("status")).ShouldExitWith(16);
        (await bob.RunAsync("backup", "demo", "--out", $"{stage.Write("")}.tar")).ShouldSucceed();

        var later = (await stage.RunAsync("users", "remove", "bob", "--revoke-keys")).ShouldSucceed().Errors;

        later.ShouldContain("with all keys of cluster 'demo'");
        (await bob.RunAsync("status")).ShouldExitWith(16);
        (await stage.RunAsync("users", "remove", "bob", "--revoke-keys")).ShouldExitWith(2);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Each_removal_names_the_credentials_that_outlive_their_holder()
    {
        (string Method, string Path, object? Body, string Warning)[] ways =
        [
            ("GET", "clusters/demo/kubeconfig", null, "for cluster 'demo' may be valid"),
            ("GET", "clusters/demo/ssh-key", null, "the SSH key of cluster 'demo'"),
            ("POST", "clusters/demo/nodes/master-1/ssh", new { command = "true" }, "the SSH key of cluster 'demo'"),
            ("GET", "clusters/demo/backups/latest/archive", null, "all keys of cluster 'demo'"),
            ("POST", "users/made-NAME", new { role = "Admin", password = "battery staple" }, "the password of the user 'made-NAME'"),
            ("POST", "users/kim/password", new { password = "battery staple" }, "the password of the user 'kim'"),
            ("POST", "notifications/channels/NAME", new { kind = "webhook", address = "https://example.org/" }, "of the channel 'NAME'"),
        ];
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.SucceedAsync("backup demo");
        var remote = await stage.ServeAsync(Token);
        await KeyOfUserAsync(stage, remote, "kim");
        using var http = stage.Http(new(remote.Address));
        var silent = new List<string>();
        foreach (var (index, way) in ways.Index())
        {
            var name = $"leaver-{index}";
            using var request = new HttpRequestMessage(new(way.Method), $"/api/{way.Path.Replace("NAME", name)}");
            request.Headers.Authorization = new("Bearer", await KeyOfUserAsync(stage, remote, name));
            request.Content = way.Body is null ? null : JsonContent.Create(way.Body);
            using var answer = await http.SendAsync(request, Token);
            answer.IsSuccessStatusCode.ShouldBeTrue(await answer.Content.ReadAsStringAsync(Token));

            foreach (var removal in new[] { $"keys remove of-{name}", $"users remove {name}" })
            {
                if (!(await stage.SucceedAsync(removal)).Errors.Contains(way.Warning.Replace("NAME", name)))
                    silent.Add($"{removal} after {way.Path}");
            }
        }

        silent.ShouldBeEmpty();
        (await stage.SucceedAsync("users remove kim")).Errors.ShouldNotContain("They have", Case.Sensitive);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_rotation_ends_the_SSH_key_that_a_person_has_fetched()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var remote = await stage.ServeAsync(Token);
        var ada = remote with { Key = await KeyOfUserAsync(stage, remote, "ada") };
        (await ada.RunAsync("ssh-key", "demo")).ShouldSucceed();
        var later = stage.Clock.GetUtcNow().AddHours(2);
        await stage.UntilAsync(() => Task.FromResult(stage.Clock.GetUtcNow() > later));

        await stage.SucceedAsync("rotate demo --yes");
        (await stage.SucceedAsync("keys remove of-ada")).Errors.ShouldContain("SSH key");
        await stage.SucceedAsync("rotate demo --complete --yes");

        (await stage.SucceedAsync("users remove ada")).Errors.ShouldNotContain("SSH key");
    }

    /// <summary>A cluster with a backup and the rule, and the key of the admin 'ada'.</summary>
    private static async Task<Remote> GuardedAsync(Stage stage)
    {
        await stage.BootstrapAsync();
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(more: $"{Small}\nsecondPerson: true"))).ShouldSucceed();
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        var remote = await stage.ServeAsync(Token);
        return remote with { Key = await KeyOfUserAsync(stage, remote, "ada") };
    }

    private static async Task<(string Approval, string Run)> QuestionAsync(Stage stage)
    {
        Ended open = null!;
        await stage.UntilAsync(async () => (open = await stage.RunAsync("approvals")).Lines.Count > 0);
        return (open.Summary["id"], open.Summary["run"]);
    }

    private static async Task<string> KeyAsync(Stage stage, params string[] arguments) =>
        (await stage.RunAsync(["keys", "add", .. arguments])).ShouldSucceed().Summary.Text.Trim();

    /// <summary>Adds an admin, who logs in and creates a key.</summary>
    private static async Task<string> KeyOfUserAsync(Stage stage, Remote server, string name)
    {
        const string Password = "correct horse";
        using var http = stage.Http(new(server.Address));
        http.DefaultRequestHeaders.Authorization = new("Bearer", await KeyAsync(stage, $"adds-{name}", "--role", "admin"));
        await PostAsync($"/api/users/{name}", new { role = "Admin", password = Password });

        var login = await PostAsync("/elsa/api/identity/login", new { username = name, password = Password });
        http.DefaultRequestHeaders.Authorization = new("Bearer", $"{JsonNode.Parse(login)!["accessToken"]}");
        return $"{JsonNode.Parse(await PostAsync($"/api/keys/of-{name}", new { role = "Admin" }))!["key"]}";

        async Task<string> PostAsync(string path, object body)
        {
            using var answer = await http.PostAsJsonAsync(path, body, Token);
            return await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Token);
        }
    }
}
