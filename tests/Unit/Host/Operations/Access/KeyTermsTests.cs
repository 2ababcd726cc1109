using System.Net;
using Masterplan.Operations.Access;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Operations.Access;

public sealed class KeyTermsTests(TwoClusters fixture) : IClassFixture<TwoClusters>
{
    [Theory]
    [InlineData("""{"role": "Operator", "clusters": ["stagign", "prod"], "days": 0}""", "clusters days")]
    [InlineData("""{"role": "Operator", "clusters": [], "days": 3651}""", "clusters days")]
    [InlineData("""{"role": "Viewer", "clusters": ["prod"], "planOnly": true}""", "role planOnly")]
    [InlineData("""{"role": "Admin", "clusters": ["New_one"], "planOnly": true}""", "clusters planOnly")]
    [InlineData("""{"role": "Admin", "clusters": ["prod"], "workflow": "cluster-backup"}""", "role")]
    [InlineData("""{"role": "Operator", "workflow": "cluster-backup", "planOnly": true}""", "planOnly")]
    public async Task Bad_terms_get_every_fault_and_make_no_key(string request, string paths)
    {
        var reply = await fixture.PostAsync("/api/keys/bad", request, await fixture.Server.TokenAsync(AccessRole.Admin));

        reply.Json["errors"]!.AsObject().Select(fault => fault.Key).ShouldBe(paths.Split(' '));
        fixture.Server.Accounts.List.Keys.ShouldNotContain(key => key.Name == "bad");
    }

    [Fact]
    public async Task A_key_shows_its_last_use_and_ends_after_its_days()
    {
        var key = await fixture.KeyAsync("""{"role": "Admin", "days": 3650}""");

        fixture.Clock.Ahead += TimeSpan.FromDays(3649);
        var listed = (await fixture.GetAsync("/api/keys", key)).Json.AsArray().Single(one => one!["expiresAt"] is not null)!;
        fixture.Clock.Ahead += TimeSpan.FromDays(1);

        $"{listed["creator"]}".ShouldBe("Admin");
        (await fixture.GetAsync("/api/clusters", key)).ShouldBe(HttpStatusCode.Unauthorized, "has expired");
        var uses = fixture.Server.Services.GetRequiredService<KeyUses>();
        await TwoClusters.UntilAsync(async () => (await uses.ReadAsync(default)).Count > 0);
        fixture.Server.Accounts.FindKey(key)!.Hash.ShouldStartWith("restricted-", customMessage: "An earlier release must not know it.");
    }

    [Fact]
    public async Task The_audit_log_names_the_creator_of_a_key_of_an_earlier_release()
    {
        var log = fixture.Server.Services.GetRequiredService<AuditLog>();
        foreach (var (who, key) in new[] { ("bob", "child"), ("ada (token)", "parent"), ("key parent", "child"), ("bob", "child as well") })
        {
            await log.AddAsync(
                new() { At = log.Now, Who = who, What = "Add an API key", Detail = $"Add an API key: {key} as Admin", Outcome = "done" });
        }

        await fixture.Server.Accounts.AddKeyAsync("child", AccessRole.Admin);

        var admin = await fixture.Server.TokenAsync(AccessRole.Admin);
        (await fixture.GetAsync("/api/users/ada/credentials", admin)).ShouldBe(HttpStatusCode.OK, "\"child\"");
        (await fixture.GetAsync("/api/users/bob/credentials", admin)).Text.ShouldNotContain("child");
    }
}
