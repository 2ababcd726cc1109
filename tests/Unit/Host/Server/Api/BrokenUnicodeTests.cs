using System.Net;
using System.Text;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;

namespace Masterplan.Host.Tests.Server.Api;

public sealed class BrokenUnicodeTests(BrokenUnicodeTests.Host host) : IClassFixture<BrokenUnicodeTests.Host>
{
    /// <summary>@ marks the place of the fault.</summary>
    private static readonly (string Path, string Body)[] Requests =
    [
        ("/elsa/api/workflow-definitions", """{"model": {"name": "@"}}"""),
        ("/elsa/api/workflow-definitions", """{"@": 1}"""),
        ("/elsa/api/workflow-definitions/import", """{"definitionId": "@"}"""),
        ("/elsa/api/workflow-definitions/import", """{"root": {"a": [{"@": 1}]}}"""),
        ("/elsa/api/workflow-definitions/echo/execute", """{"input": {"a": "@"}}"""),
        ("/elsa/api/workflow-definitions/echo/dispatch", """{"input": {"@": 1}}"""),
        ("/elsa/api/workflow-instances", """{"searchTerm": "@"}"""),
        ("/elsa/api/events/echo/trigger", """{"input": {"a": "@"}}"""),
        ("/elsa/api/tasks/none/complete", """{"result": "@"}"""),
        ("/elsa/api/identity/login", """{"username": "@", "password": "none"}"""),
        ("/api/users/ada", """{"role": "Viewer", "password": "long enough @"}"""),
        ("/api/clusters/demo/artifacts", """{"spec": "zone: @"}"""),
        ("/workflows/echo", """{"a": ["@"]}"""),
        ("/workflows/cluster-bootstrap", """{"cluster": "@"}"""),
    ];

    private readonly TestServer _server = host.Server;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(@"\ud800")]
    [InlineData(@"\uDC00\uD800")]
    [InlineData("é")]
    public async Task Every_kind_of_route_refuses_half_a_surrogate_pair_and_bytes_that_are_not_utf8(string fault)
    {
        await PublishEchoAsync();
        var others = new List<string>();
        foreach (var (path, body) in Requests)
        {
            var (status, text) = await PostAsync(path, new ByteArrayContent(Encoding.Latin1.GetBytes(body.Replace("@", fault))));
            if (status != HttpStatusCode.BadRequest || !text.Contains("is not valid Unicode", StringComparison.Ordinal))
                others.Add($"{(int)status} {path} {body} {text}");
        }

        others.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("/elsa/api/workflow-definitions/import", "\uFEFF" + """{"definitionId": "whole", "name": "\ud83d\ude00 😀 \\ud800"}""")]
    [InlineData("/workflows/echo", """{"a": "\ud83d\ude00", "a": "\\ud800"}""")]
    [InlineData("/api/clusters/demo/artifacts", "\uFEFF" + """{"spec": "# \ud83d\ude00 é"}""")]
    [InlineData("/api/clusters/demo/artifacts", """{"spec": "# \ud83d\ude00 é"}""", "utf-16")]
    [InlineData("/api/clusters/demo/artifacts", """{"spec": "# é"}""", "iso-8859-1")]
    public async Task Whole_pairs_and_declared_encodings_are_accepted(string path, string body, string encoding = "utf-8")
    {
        await PublishEchoAsync();
        var (status, text) = await PostAsync(path, new StringContent(body, Encoding.GetEncoding(encoding), "application/json"));
        status.ShouldBe(HttpStatusCode.OK, text);
    }

    [Fact]
    public async Task Input_that_is_named_twice_is_refused()
    {
        var (status, text) = await PostAsync("/workflows/cluster-bootstrap", new ByteArrayContent("""{"cluster": "a", "cluster": "b"}"""u8.ToArray()));
        status.ShouldBe(HttpStatusCode.BadRequest);
        text.ShouldContain("twice");
    }

    private async Task PublishEchoAsync()
    {
        var echo = EndpointFlow.Save("echo", null, EndpointFlow.Endpoint("in", "echo", starts: true), EndpointFlow.Response("out", "'fine'"));
        (await PostAsync("/elsa/api/workflow-definitions", new StringContent(echo))).Status.ShouldBe(HttpStatusCode.OK);
    }

    private async Task<(HttpStatusCode Status, string Text)> PostAsync(string path, HttpContent content)
    {
        content.Headers.ContentType ??= new("application/json");
        using var request = new HttpRequestMessage(HttpMethod.Post, path) { Content = content };
        request.Headers.Authorization = new("Bearer", await _server.TokenAsync(AccessRole.Admin));
        using var answer = await _server.Client.SendAsync(request, Token);
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync(Token));
    }

    public sealed class Host : IAsyncLifetime
    {
        internal TestServer Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Server = await TestServer.StartWithCloudAsync();

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
