using System.Text.Json;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Server.Pages;
using Masterplan.Server.SignIn;

namespace Masterplan.Host.Tests.Operations.Access;

public sealed class ProviderSettingsTests
{
    [Theory]
    [InlineData("groups", "platform", """{"groups":["staff","platform"]}""", true)]
    [InlineData("groups", "platform", """{"groups":"platform"}""", true)]
    [InlineData("groups", "platform", """{"groups":"staff platform"}""", false)]
    [InlineData("groups", "platform", """{"groups":null,"roles":["platform"]}""", false)]
    [InlineData("groups", "acme:platform", """{"groups":["acme:platform"]}""", true)]
    [InlineData("groups", "platform", """{"groups":["/platform"]}""", true)]
    [InlineData("groups", "/it/platform", """{"groups":["/it/platform"]}""", true)]
    [InlineData("groups", "platform", """{"groups":["/guests/platform","/platform/guests"]}""", false)]
    [InlineData("groups", "7", """{"groups":[7]}""", true)]
    [InlineData("groups", "0F8FAD5B-D9CB-469F-A165-70867728950E", """{"groups":["0f8fad5b-d9cb-469f-a165-70867728950e"]}""", true)]
    [InlineData("roles", "Masterplan.Admin", """{"roles":["Masterplan.Admin"]}""", true)]
    [InlineData("realm_access.roles", "platform", """{"realm_access":{"roles":["platform"]}}""", true)]
    [InlineData("resource_access.mp.example.org.roles", "admin", """{"resource_access":{"mp":{},"mp.example.org":{"roles":["admin"]}}}""", true)]
    [InlineData("resource_access.mp.roles", "admin", """{"resource_access":{"other":{"roles":["admin"]}}}""", false)]
    [InlineData("https://example.org/groups", "platform", """{"https://example.org/groups":["platform"]}""", true)]
    [InlineData("https://example.org/app.roles", "platform", """{"https://example.org/app":{"roles":["platform"]}}""", true)]
    public void Groups_are_found_as_providers_write_them(string claim, string admins, string claims, bool isAdmin)
    {
        var provider = Read(("GROUPS_CLAIM", claim), ("ADMINS", admins));
        (provider.MembershipOf(Person(provider, claims).Groups)?.Role).ShouldBe(isAdmin ? AccessRole.Admin : null);
    }

    [Theory]
    [InlineData("""{"_claim_names":{"groups":"src1"}}""", "MASTERPLAN_OIDC_GROUPS_CLAIM=roles")]
    [InlineData("""{"hasgroups":true}""", "you have too many")]
    [InlineData("""{"groups":[]}""", "MASTERPLAN_OIDC_SCOPES")]
    [InlineData("""{"groups":["staff"]}""", "MASTERPLAN_OIDC_VIEWERS")]
    public void Refusal_names_the_setting_to_check(string claims, string remedy) => Person(Read(), claims).Lack.ShouldContain(remedy);

    [Theory]
    [InlineData("""{"sub":"1","email":"ada@example.org","preferred_username":"ada"}""", "ada@example.org")]
    [InlineData("""{"sub":"1","email":"ada@example.org","email_verified":"false","preferred_username":"ada"}""", "ada")]
    [InlineData("""{"sub":"1","email":null,"preferred_username":"ada"}""", "ada")]
    [InlineData("""{"sub":"1","name":"Ada"}""", "1")]
    public void Person_without_an_address_still_has_a_name(string claims, string name) => Person(Read(), claims).Name.ShouldBe(name);

    [Theory]
    [InlineData(null, "groups", "openid groups", "openid profile email groups")]
    [InlineData(null, "roles", "openid roles phone", "openid profile email roles")]
    [InlineData(null, "groups", "openid", "openid profile email")]
    [InlineData("email,teams", "groups", "groups", "openid email teams")]
    public void Scopes_follow_the_setting_or_the_offer(string? setting, string claim, string offered, string asked) =>
        Read(("SCOPES", setting), ("GROUPS_CLAIM", claim)).ScopesFor(offered.Split(' ')).ShouldBe(asked.Split(' '));

    [Theory]
    [InlineData("https://id.example.org/realms/acme")]
    [InlineData(" https://id.example.org/realms/acme/\r")]
    [InlineData("https://id.example.org/realms/acme/.well-known/openid-configuration")]
    public void Issuer_is_read_as_it_was_copied(string issuer) =>
        Read(("ISSUER", issuer)).Metadata.AbsoluteUri.ShouldBe("https://id.example.org/realms/acme/.well-known/openid-configuration");

    [Theory]
    [InlineData("ISSUER", "http://marker.example.org")]
    [InlineData("ISSUER", "marker.example.org")]
    [InlineData("ISSUER", "/marker")]
    [InlineData("ISSUER", "ldaps://marker.example.org")]
    [InlineData("ISSUER", "https://client:marker@id.example.org")]
    [InlineData("ISSUER", "https://id.example.org?secret=marker")]
    [InlineData("CLIENT_ID", " ")]
    [InlineData("ADMINS", ",")]
    [InlineData("GROUPS_CLAIM", " ")]
    [InlineData("SCOPES", "\"openid marker\"")]
    public void Setting_that_can_never_work_is_named_and_not_repeated(string name, string value)
    {
        var message = Should.Throw<ConfigurationException>(() => Read((name, value))).Message;
        message.ShouldContain($"MASTERPLAN_OIDC_{name}");
        message.ShouldNotContain("marker", Case.Insensitive);
    }

    [Theory]
    [InlineData("10.0.0.0/8, http://user:marker@proxy")]
    [InlineData("::1,8080")]
    public void Wrong_proxy_is_named_by_its_place(string value)
    {
        Settings.Use(new Dictionary<string, string?> { [TrustedProxies.Setting] = value });
        var message = Should.Throw<ConfigurationException>(TrustedProxies.Read).Message;
        message.ShouldMatch("(?s)MASTERPLAN_TRUSTED_PROXIES.*Entry 2 ");
        message.ShouldNotContain("marker", Case.Insensitive);
    }

    private static ProviderPerson Person(IdentityProvider provider, string claims) =>
        new(provider, new("the ID token", JsonSerializer.Deserialize<JsonElement>(claims)));

    private static IdentityProvider Read(params (string Name, string? Value)[] changes)
    {
        (string Name, string? Value)[] usual = [("ISSUER", "https://id.example.org"), ("CLIENT_ID", "masterplan"), ("ADMINS", "platform")];
        Settings.Use(changes.UnionBy(usual, one => one.Name).ToDictionary(one => $"MASTERPLAN_OIDC_{one.Name}", one => one.Value));
        return IdentityProvider.FromEnvironment().ShouldNotBeNull();
    }
}
