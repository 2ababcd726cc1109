using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Server.SignIn;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Operations.Access;

public sealed class NewAccountsTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private readonly TestServer _server = shared.Server;

    [Theory]
    [InlineData("key admin")]
    [InlineData("KEY\u00a0admin")]
    [InlineData("k\u0435y admin")]
    [InlineData("x (token)")]
    [InlineData("root (command line)")]
    [InlineData("cluster-autoscaler of demo")]
    [InlineData("admin ")]
    [InlineData("ad\u200bmin")]
    [InlineData("admin\u3164")]
    [InlineData("\u202enimda")]
    public async Task A_new_name_cannot_imitate_another_identity(string name)
    {
        foreach (var kind in new[] { "users", "keys" })
            (await FaultsAsync($"{kind}/{Uri.EscapeDataString(name)}", """{"role":"Viewer","password":"long enough"}""")).ShouldBe(["name"]);
    }

    [Theory]
    [InlineData("ada@example.org")]
    [InlineData("Zoë O'Neill (ops)")]
    [InlineData("keyhole")]
    [InlineData("Иван 田中")]
    public void An_ordinary_name_is_accepted(string name) => AccountNames.Fault(name).ShouldBeNull();

    [Theory]
    [InlineData("users/ada", """{"role":7,"password":"long enough"}""", "role")]
    [InlineData("users/ada", """{"role":"7"}""", "role password")]
    [InlineData("users/ada", """{"role":"Viewer","password":null}""", "password")]
    [InlineData("users/Viewer/password", "{}", "password")]
    [InlineData("keys/robot", """{"role":-1}""", "role")]
    public async Task An_unknown_role_and_a_missing_password_are_bad_requests(string path, string body, string fields) =>
        (await FaultsAsync(path, body)).ShouldBe(fields.Split(' '));

    [Fact]
    public async Task An_existing_user_keeps_a_name_that_a_new_one_could_not_have()
    {
        var old = new UserAccount("key keeper", AccessRole.Viewer, "", "stamp");
        await _server.Services.GetRequiredService<AccessStore>().ChangeAsync(list => list with { Users = [.. list.Users, old] });
        (await _server.Accounts.SignInAsync(old.Name, "1", AccessRole.Viewer)).ShouldNotBeNull();
        (await _server.Accounts.SignInAsync("key other", "2", AccessRole.Viewer)).ShouldBeNull();
        (await _server.Accounts.SetPasswordAsync(old.Name, "long enough")).ShouldBeTrue();
        _server.Accounts.Verify(old.Name, "long enough").ShouldNotBeNull();
    }

    private async Task<IEnumerable<string>> FaultsAsync(string path, string body)
    {
        var token = _server.Services.GetRequiredService<Tokens>().For(_server.Accounts.Find("Admin")!).Access;
        using var answer = await _server.SendAsync(HttpMethod.Post, $"/api/{path}", body, token);
        answer.StatusCode.ShouldBe(HttpStatusCode.BadRequest);
        var problem = JsonNode.Parse(await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken))!;
        return problem["errors"]!.AsObject().Select(error => error.Key);
    }
}
