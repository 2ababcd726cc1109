using System.Net;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;

namespace Masterplan.Host.Tests.Operations.Access;

public sealed class RemovedUsersTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private readonly TestServer _server = shared.Server;
    private readonly string _name = $"u{Guid.NewGuid():N}"[..12];

    [Theory]
    [InlineData("DELETE /api/users/NAME", HttpStatusCode.NoContent, "")]
    [InlineData("DELETE /api/users/NAME?revokeKeys=true", HttpStatusCode.NoContent, "")]
    [InlineData("DELETE /api/users/NAME?keepKeys=NAME-ci", HttpStatusCode.NoContent, "ci")]
    [InlineData("DELETE /api/users/NAME?keepKeys=NAME-CI&keepKeys=NAME-laptop", HttpStatusCode.NoContent, "ci laptop")]
    [InlineData("DELETE /api/users/NAME?keepKeys=NAME-typo", HttpStatusCode.BadRequest, "ci laptop")]
    [InlineData("DELETE /api/users/NAME?revokeKeys=false", HttpStatusCode.BadRequest, "ci laptop")]
    [InlineData("POST /admin/users/remove?id=NAME", HttpStatusCode.SeeOther, "")]
    [InlineData("POST /admin/users/remove?id=NAME keep.NAME-ci=true", HttpStatusCode.SeeOther, "ci")]
    public async Task Only_the_keys_that_the_admin_names_outlive_their_creator(string request, HttpStatusCode status, string left)
    {
        await JoinAsync();
        var words = request.Replace("NAME", _name).Split(' ');
        var form = words[0] == "POST" ? words.ElementAtOrDefault(2) ?? "" : null;

        using var answer = await _server.SendAsync(
            new(words[0]), words[1], form, await _server.TokenAsync(AccessRole.Admin), type: "application/x-www-form-urlencoded");

        (answer.StatusCode, KeysLeft()).ShouldBe((status, left));
        (_server.Accounts.Find(_name) is not null).ShouldBe(status == HttpStatusCode.BadRequest);
    }

    [Fact]
    public async Task The_keys_end_when_the_identity_provider_gives_their_creator_no_role()
    {
        await JoinAsync();

        await _server.Accounts.SignInAsync("renamed", subject: _name, role: null);

        KeysLeft().ShouldBeEmpty();
    }

    private async Task JoinAsync()
    {
        await _server.Accounts.SignInAsync(_name, subject: _name, AccessRole.Admin);
        foreach (var key in (string[])["ci", "laptop"])
            await _server.Accounts.AddKeyAsync($"{_name}-{key}", AccessRole.Admin, terms: new(_name));
    }

    private string KeysLeft() =>
        string.Join(' ', _server.Accounts.List.Keys.Where(key => key.Creator == _name).Select(key => key.Name.Split('-')[1]));
}
