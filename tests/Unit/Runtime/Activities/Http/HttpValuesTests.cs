using System.Text.Json.Nodes;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Activities.Http;

public sealed class HttpValuesTests
{
    [Theory]
    [InlineData("Literal", "[disk] ${input:Text}", "text/plain; charset=utf-8", "[disk] \"ü")]
    [InlineData("Literal", """{"a": "${input:Text}", "n": ${variable:Count}}""", "application/json", """{"a": "\"ü", "n": 3}""")]
    [InlineData("Object", """{"a": ["<${input:Text}"], "n": "${variable:Count}"}""", "application/json", """{"a":["<\"ü"],"n":3}""")]
    [InlineData("JavaScript", "({ a: '${input:Text}' })", "application/json", """{"a":"${input:Text}"}""")]
    [InlineData("Variable", "Bytes", "application/octet-stream", "ü")]
    [InlineData("Literal", "", null, "")]
    public async Task A_body_without_a_type_gets_one(string syntax, string content, string? type, string body)
    {
        await using var peer = await WebPeer.StartAsync((_, _) => Task.CompletedTask);

        (await SendAsync(peer.Address, "\"ü", ("content", Input(syntax, content)))).ShouldBeNull();

        var request = peer.Requests.ShouldHaveSingleItem();
        (request.Headers.GetValueOrDefault("Content-Type"), request.Body).ShouldBe((type, body));
    }

    [Fact]
    public async Task Headers_carry_any_letter_and_may_name_the_content_type()
    {
        const string Headers = """{"X-City": "${input:Text}", "content-type": "application/x-www-form-urlencoded; charset=utf-8"}""";
        await using var peer = await WebPeer.StartAsync((_, _) => Task.CompletedTask);

        var incident = await SendAsync(
            peer.Address, "Zürich 東京", ("requestHeaders", Literal(Headers)),
            ("authorization", Literal("Bearer ${input:Text}")), ("content", Js("({ a: '&' })")));

        incident.ShouldBeNull();
        var (_, _, body, headers) = peer.Requests.ShouldHaveSingleItem();
        (headers["X-City"], headers["Authorization"], body).ShouldBe(("Zürich 東京", "Bearer Zürich 東京", "a=%26"));
    }

    [Theory]
    [InlineData("requestHeaders", "({ 'X-Note': getText() })")]
    [InlineData("requestHeaders", "({ [getText()]: 'a' })")]
    [InlineData("authorization", "getText()")]
    [InlineData("contentType", "getText()")]
    public async Task A_line_break_in_a_header_fails_the_step(string input, string script)
    {
        await using var peer = await WebPeer.StartAsync((_, _) => Task.CompletedTask);

        var incident = await SendAsync(
            peer.Address, "a/b\r\nX-Role: admin", (input, Js(script)),
            ("content", Literal("a")), ("disableAuthorizationHeaderValidation", Literal(true)));

        incident.ShouldNotBeNull().ShouldContain("header");
        peer.Requests.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("${input:Text}/b", "http://127.0.0.1:PORT/a", "/a/b")]
    [InlineData("http://${input:Text}:PORT/a", "127.0.0.1", "/a")]
    [InlineData("http://127.0.0.1:${input:Text}/a", "PORT", "/a")]
    [InlineData("http://${input:Text}/a", "127.0.0.1:PORT/b?", "is no host")]
    [InlineData("http://127.0.0.1:PORT/a/${input:Text}/b", "..", "only dots")]
    [InlineData("http://127.0.0.1:PORT/${input:Other}", "", "has no value")]
    public async Task A_value_stays_in_its_part_of_the_address(string url, string text, string result)
    {
        await using var peer = await WebPeer.StartAsync((_, _) => Task.CompletedTask);
        var port = $"{new Uri(peer.Address).Port}";

        var incident = await SendAsync(url.Replace("PORT", port), text.Replace("PORT", port));

        peer.Requests.Length.ShouldBe(result.StartsWith('/') ? 1 : 0);
        (incident ?? peer.Requests[0].Path).ShouldContain(result);
    }

    /// <summary>Returns the incident, if any.</summary>
    private static async Task<string?> SendAsync(string url, string text, params (string, JsonNode?)[] inputs)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var send = Activity("Elsa.SendHttpRequest", "Send", [("url", Literal(url)), ("method", Literal("POST")), .. inputs]);
        var definition = Definition("sends", Sequence(send), ["Count:Int32=3", "Bytes:ByteArray=w7w="], inputs: ["Text"]);
        var run = await runtime.RunAsync(definition, new() { ["Text"] = text });
        var incidents = await runtime.Instances.IncidentsAsync(run.Id, cancellationToken: TestContext.Current.CancellationToken);
        return incidents.SingleOrDefault()?.Message;
    }
}
