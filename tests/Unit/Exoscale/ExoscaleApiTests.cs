using Masterplan.Exoscale.ElasticIps;
using Masterplan.Exoscale.Iam;
using Masterplan.Exoscale.Instances;
using Masterplan.Exoscale.SecurityGroups;

namespace Masterplan.Exoscale.Tests;

public sealed class ExoscaleApiTests
{
    private const string Pending = """{"id":"0b5e7a4e-0000-4000-8000-000000000001","state":"pending","reference":{"id":"0b5e7a4e-0000-4000-8000-000000000002","link":"/v2/x","command":"get-x"}}""";
    private static readonly Guid Id = new("a02baf5a-a3e4-49a0-857b-8a08d276c1c0");
    private static readonly Guid Other = new("b02baf5a-a3e4-49a0-857b-8a08d276c1c0");

    [Fact]
    public async Task The_list_of_zones_goes_unsigned()
    {
        var connection = new StubConnection(StubConnection.Json("""{"zones":[{"name":"ch-gva-2","api-endpoint":"https://api-ch-gva-2.exoscale.com/v2","new":1}]}"""));
        using var api = TestApi.Over(connection);

        var zones = await api.Zones.ListAsync(TestContext.Current.CancellationToken);

        zones.Single().ApiEndpoint.ShouldBe(new Uri("https://api-ch-gva-2.exoscale.com/v2"));
        connection.Requests.Single().Authorization.ShouldBeNull();
    }

    [Theory]
    [InlineData("ch-gva-2", 200, "ch-gva-2", "unsigned")]
    [InlineData("es-mad-1", 200, "ch-gva-2 es-mad-1", "unsigned signed")]
    [InlineData("es-mad-1", 403, "ch-gva-2", "unsigned signed")]
    [InlineData(null, 200, "ch-gva-2 es-mad-1", "signed")]
    [InlineData(null, 403, "ch-gva-2", "signed unsigned")]
    public async Task Only_a_signed_request_lists_the_zones_of_the_organisation(string? wanted, int status, string listed, string requests)
    {
        var token = TestContext.Current.CancellationToken;
        var connection = ZonesWith(status);
        using var api = TestApi.Over(connection);

        var zones = await (wanted is null ? api.Zones.ListOwnAsync(token) : api.Zones.ListAsync(wanted, token));

        zones.Select(zone => zone.Name).ShouldBe(listed.Split(' '));
        connection.Requests.Select(request => request.Authorization is null ? "unsigned" : "signed").ShouldBe(requests.Split(' '));
    }

    [Fact]
    public async Task An_outage_does_not_pass_for_a_missing_zone()
    {
        using var api = new ExoscaleApi(TestApi.Options with { MaxRetries = 0 }, null, ZonesWith(503));

        var fault = await api.Zones.ListAsync("es-mad-1", TestContext.Current.CancellationToken).ShouldThrowAsync<ExoscaleException>();

        fault.IsTransient.ShouldBeTrue();
    }

    /// <summary>The list is that of egoscale's v3/generator/source.yaml.</summary>
    [Theory]
    [InlineData("destroyed"), InlineData("destroying"), InlineData("error"), InlineData("expunging"), InlineData("migrating")]
    [InlineData("rebooting"), InlineData("resetting"), InlineData("running"), InlineData("starting"), InlineData("stopped"), InlineData("stopping")]
    public async Task Each_state_of_an_instance_is_known(string state)
    {
        using var api = TestApi.Over(new(StubConnection.Json($$"""{"state":"{{state}}"}""")));

        var instance = await api.Instances.GetAsync(Id, TestContext.Current.CancellationToken);

        instance.State.ToString().ShouldBe(state, StringCompareShould.IgnoreCase);
    }

    [Fact]
    public async Task Names_that_are_newer_than_the_client_are_let_through()
    {
        using var api = TestApi.Over(new(StubConnection.Json($$$"""{"id":"{{{Id}}}","name":"a","state":"dreaming","disk-encrypted":true,"manager":{"type":"x"}}""")));

        var instance = await api.Instances.GetAsync(Id, TestContext.Current.CancellationToken);

        instance.State.ShouldBe(InstanceState.Unknown);
        instance.SecurityGroups.ShouldBeEmpty();
        instance.PublicIp.ShouldBeNull();
    }

    [Fact]
    public async Task The_id_of_a_new_instance_is_known_at_once_and_what_is_unset_is_not_sent()
    {
        var connection = new StubConnection(StubConnection.Json(Pending));
        using var api = TestApi.Over(connection);

        var operation = await api.Instances.CreateAsync(
            new() { Name = "demo-master-1", DiskSize = 50, InstanceType = new(Id), Template = new(Other), SshKeys = [new("k")], SecurityGroups = [new(Other)], Labels = new Dictionary<string, string> { ["masterplan.cluster"] = "demo" } },
            TestContext.Current.CancellationToken);

        operation.ReferenceId.ShouldBe(new("0b5e7a4e-0000-4000-8000-000000000002"));
        connection.Requests.Single().Body.ShouldBe(
            $$$"""{"name":"demo-master-1","instance-type":{"id":"{{{Id}}}"},"template":{"id":"{{{Other}}}"},"disk-size":50,"ssh-keys":[{"name":"k"}],"security-groups":[{"id":"{{{Other}}}"}],"labels":{"masterplan.cluster":"demo"}}""");
    }

    [Fact]
    public async Task Calls_use_the_paths_of_the_API()
    {
        var connection = new StubConnection(StubConnection.Json(Pending));
        using var api = TestApi.Over(connection);
        var cancellation = TestContext.Current.CancellationToken;

        await api.Instances.StartAsync(Id, cancellation);
        await api.Instances.StopAsync(Id, cancellation);
        await api.SecurityGroups.AttachAsync(Id, Other, cancellation);
        await api.SecurityGroups.AddRuleAsync(Id, new() { Protocol = RuleProtocol.Tcp, StartPort = 22, EndPort = 22, Network = "10.0.0.0/8" }, cancellation);
        await api.SecurityGroups.DeleteRuleAsync(Id, Other, cancellation);
        await api.ElasticIps.CreateAsync(new() { AddressFamily = "inet4", Healthcheck = new() { Mode = HealthCheckMode.Tcp, Port = 6443, TlsSkipVerify = true } }, cancellation);
        await api.SshKeys.DeleteAsync("old key", cancellation);
        await api.BlockStorage.AttachAsync(Id, Other, cancellation);
        await api.BlockStorage.DetachAsync(Id, cancellation);
        await api.Iam.CreateRoleAsync(new("a", "b", new("deny", new Dictionary<string, IamServicePolicy> { ["compute"] = new("rules", [new("allow", "true")]) }), new Dictionary<string, string>()), cancellation);

        connection.Requests.Select(r => $"{r.Method} {r.Path} {r.Body}".TrimEnd()).ShouldBe(
        [
            $"PUT /v2/instance/{Id}:start {{}}",
            $"PUT /v2/instance/{Id}:stop",
            $$$"""PUT /v2/security-group/{{{Id}}}:attach {"instance":{"id":"{{{Other}}}"}}""",
            $$"""POST /v2/security-group/{{Id}}/rules {"flow-direction":"ingress","protocol":"tcp","start-port":22,"end-port":22,"network":"10.0.0.0/8"}""",
            $"DELETE /v2/security-group/{Id}/rules/{Other}",
            """POST /v2/elastic-ip {"addressfamily":"inet4","healthcheck":{"mode":"tcp","port":6443,"tls-skip-verify":true}}""",
            "DELETE /v2/ssh-key/old%20key",
            $$$"""PUT /v2/block-storage/{{{Id}}}:attach {"instance":{"id":"{{{Other}}}"}}""",
            $"PUT /v2/block-storage/{Id}:detach",
            """POST /v2/iam-role {"name":"a","description":"b","policy":{"default-service-strategy":"deny","services":{"compute":{"type":"rules","rules":[{"action":"allow","expression":"true"}]}}},"labels":{}}""",
        ]);
    }

    [Fact]
    public async Task Query_parameters_are_escaped_and_signed()
    {
        var connection = new StubConnection(StubConnection.Json("""{"templates":[]}"""));
        using var api = TestApi.Over(connection);

        await api.Templates.ListAsync(Visibility.Private, "flatcar linux", TestContext.Current.CancellationToken);

        connection.Requests.Single().Path.ShouldBe("/v2/template?visibility=private&family=flatcar%20linux");
        connection.Requests.Single().Authorization.ShouldNotBeNull().ShouldContain(",signed-query-args=family;visibility,");
    }

    [Fact]
    public async Task An_instance_that_is_gone_is_found_to_be_none()
    {
        using var api = TestApi.Over(new(StubConnection.Fails(404)));

        (await api.Instances.FindAsync(Id, TestContext.Current.CancellationToken)).ShouldBeNull();
    }

    private static StubConnection ZonesWith(int statusOfSigned) => new(request =>
    {
        if (!request.Headers.Contains("Authorization"))
            return StubConnection.Json("""{"zones":[{"name":"ch-gva-2"}]}""")(request);

        return StubConnection.Json("""{"zones":[{"name":"ch-gva-2"},{"name":"es-mad-1"}]}""", (System.Net.HttpStatusCode)statusOfSigned)(request);
    });
}
