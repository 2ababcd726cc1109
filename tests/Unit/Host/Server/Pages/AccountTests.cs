using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Pages;

public sealed class AccountTests
{
    private const string Other = "another long password";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("wrong", Other, "The current password is wrong.")]
    [InlineData(TestServer.Password, "another long pasword", "The two passwords differ.")]
    [InlineData(TestServer.Password, Other, null)]
    public async Task Viewer_changes_their_own_password(string current, string again, string? fault)
    {
        await using var server = await TestServer.StartAsync();

        var answer = await server.SubmitAsync("/account", AccessRole.Viewer, ("current", current), ("password", Other), ("again", again));

        answer.Page.Text().ShouldContain(fault ?? "");
        using var login = await server.SendAsync(
            HttpMethod.Post, "/login", $"name=viewer&password={Other}", type: "application/x-www-form-urlencoded");
        login.Headers.Contains("Set-Cookie").ShouldBe(fault is null);
    }

    [Theory]
    [InlineData("workflow", "cluster-bootstrap", "Operator")]
    [InlineData("planOnly", "true", "Operator")]
    [InlineData("days", "30", "Viewer")]
    public async Task Key_from_the_form_gets_the_role_that_its_limit_needs(string field, string value, string role)
    {
        await using var server = await TestServer.StartAsync();

        await server.SubmitAsync("/admin/keys", AccessRole.Admin, ("name", "new"), ("role", "The least that it needs"), (field, value));

        server.Services.GetRequiredService<Accounts>().List.Keys.Single(key => key.Name == "new").Role.ToString().ShouldBe(role);
    }

    [Fact]
    public async Task Two_admins_who_remove_each_other_at_once_leave_one()
    {
        await using var server = await TestServer.StartAsync();
        var accounts = server.Services.GetRequiredService<Accounts>();
        await accounts.SetRoleAsync("viewer", AccessRole.Admin);

        var removals = Task.WhenAll(
            Task.Run(() => accounts.RemoveUserAsync("admin", needsAdmin: true), Token),
            Task.Run(() => accounts.SetRoleAsync("viewer", AccessRole.Viewer, needsAdmin: true), Token));

        (await Should.ThrowAsync<ConfigurationException>(removals)).Message.ShouldContain("This is the last admin.");
        accounts.List.Users.Count(user => user.Role == AccessRole.Admin).ShouldBe(1);
    }

    [Theory]
    [InlineData("DELETE", "/api/users/Admin", null)]
    [InlineData("POST", "/api/users/admin/role", """{"role": "Operator"}""")]
    [InlineData("POST", "/admin/users/remove?id=Admin", "")]
    [InlineData("POST", "/admin/users/change-role?id=Admin", "role=Operator")]
    public async Task Last_admin_stays_until_there_is_another(string method, string path, string? body)
    {
        await using var server = await TestServer.StartAsync();
        var type = path.StartsWith("/api") ? "application/json" : "application/x-www-form-urlencoded";
        var admin = await server.TokenAsync(AccessRole.Admin);

        using var refused = await server.SendAsync(new(method), path, body, admin, type: type);
        (await refused.Content.ReadAsStringAsync(Token)).ShouldContain("This is the last admin.");

        using var promoted = await server.SendAsync(HttpMethod.Post, "/api/users/viewer/role", """{"role": "Admin"}""", admin);
        using var done = await server.SendAsync(new(method), path, body, admin, type: type);
        server.Accounts.List.Users.Where(user => user.Role == AccessRole.Admin).Select(user => user.Name).ShouldBe(["Viewer"]);
    }

    [Fact]
    public async Task Lower_role_applies_to_open_sessions_and_ends_the_keys_above_it()
    {
        await using var server = await TestServer.StartAsync();
        var admin = await server.TokenAsync(AccessRole.Admin);
        using var promoted = await server.SendAsync(HttpMethod.Post, "/api/users/viewer/role", """{"role": "Admin"}""", admin);
        var session = await server.TokenAsync(AccessRole.Viewer);
        using var high = await server.SendAsync(HttpMethod.Post, "/api/keys/high", """{"role": "Admin"}""", session);
        using var low = await server.SendAsync(HttpMethod.Post, "/api/keys/low", """{"role": "Viewer"}""", session);

        using var lowered = await server.SendAsync(HttpMethod.Post, "/api/users/viewer/role", """{"role": "Viewer"}""", admin);

        using var refused = await server.SendAsync(HttpMethod.Get, "/api/users", token: session);
        refused.StatusCode.ShouldBeOneOf(HttpStatusCode.Forbidden, HttpStatusCode.Unauthorized);
        server.Accounts.List.Keys.Select(key => key.Name).ShouldBe(["low"]);
    }

    [Theory]
    [InlineData("who=operator", "Operator")]
    [InlineData("cluster=prod", "Viewer")]
    [InlineData("since=1h", "Viewer Operator")]
    [InlineData("until=1h", "")]
    public async Task Audit_log_is_filtered_by_person_cluster_and_time(string query, string people)
    {
        await using var server = await TestServer.StartAsync();
        using var key = await server.SendAsync(HttpMethod.Post, "/api/keys/x", "{}", await server.TokenAsync(AccessRole.Operator));
        await server.SubmitAsync("/clusters/prod/unlock", AccessRole.Viewer);

        using var answer = await server.SendAsync(HttpMethod.Get, $"/api/audit?{query}", token: await server.TokenAsync(AccessRole.Admin));

        var entries = JsonNode.Parse(await answer.Content.ReadAsStringAsync(Token))!.AsArray();
        string.Join(' ', entries.Where(entry => $"{entry!["outcome"]}" != "done").Select(entry => entry!["who"])).ShouldBe(people);
    }
}
