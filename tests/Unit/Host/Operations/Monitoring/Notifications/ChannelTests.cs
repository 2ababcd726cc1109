using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Host.Tests.Server.Api;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Runs;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Masterplan.Host.Tests.Operations.Monitoring.Notifications;

public sealed class ChannelTests : IAsyncLifetime
{
    private readonly ConcurrentQueue<(Dictionary<string, string> Headers, string Body)> _received = new();
    private TestServer _server = null!;
    private WebApplication _receiver = null!;
    private int _status = StatusCodes.Status204NoContent;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Hook => $"{_receiver.Urls.First()}/hooks/secret-token";

    private Notifier Notifier => _server.Services.GetRequiredService<Notifier>();

    public async ValueTask InitializeAsync()
    {
        _server = await TestServer.StartAsync();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _receiver = builder.Build();
        _receiver.MapPost("/hooks/secret-token", async (HttpRequest request) =>
        {
            using var reader = new StreamReader(request.Body);
            _received.Enqueue((request.Headers.ToDictionary(header => header.Key, header => $"{header.Value}"), await reader.ReadToEndAsync()));
            return Results.StatusCode(_status);
        });
        await _receiver.StartAsync(Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _receiver.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task A_webhook_is_signed_with_the_key_that_was_shown()
    {
        var key = $"{(await AddAsync("hook", new { kind = "webhook", address = Hook }))["signingKey"]}";

        ((bool)(await SendAsync(HttpMethod.Post, "/channels/hook/test"))["isSent"]!).ShouldBeTrue();

        var (headers, body) = _received.ShouldHaveSingleItem();
        var signed = Encoding.UTF8.GetBytes($"{headers["webhook-id"]}.{headers["webhook-timestamp"]}.{body}");
        var signature = HMACSHA256.HashData(Convert.FromBase64String(key["whsec_".Length..]), signed);
        headers["webhook-signature"].ShouldBe($"v1,{Convert.ToBase64String(signature)}");
        $"{JsonNode.Parse(body)!["kind"]}".ShouldBe("event");
    }

    [Fact]
    public async Task A_users_workflow_notifies_slack_without_mentioning_anybody()
    {
        await AddAsync("chat", new { kind = "slack", address = Hook });
        var notify = EndpointFlow.Activity("Masterplan.Notify", "notify", ("subject", EndpointFlow.Literal("Done")), ("message", EndpointFlow.Literal("<!channel> & more")));
        var admin = await _server.TokenAsync(AccessRole.Admin);
        (await _server.SendAsync(HttpMethod.Post, "/elsa/api/workflow-definitions", EndpointFlow.Save("own", null, notify), admin)).EnsureSuccessStatusCode();

        var runtime = _server.Services.GetRequiredService<IWorkflowRuntime>();
        await runtime.WaitAsync(await runtime.StartAsync(new("own"), Token), Token);

        $"{JsonNode.Parse(_received.ShouldHaveSingleItem().Body)!["text"]}".ShouldBe("*Done*\n&lt;!channel&gt; &amp; more");
    }

    [Fact]
    public async Task Mail_about_the_end_of_a_problem_replies_to_the_first()
    {
        await using var mail = new MailServer();
        await AddAsync("mail", new { kind = "mail", address = mail.AddressWith(MailServer.Password), from = "mp@example.org", to = new[] { "ops@example.org" } });

        await Notifier.RaiseAsync(new("Late\r\nBcc: x@example.org", "Zürich") { Cause = "backup" }, Token);
        await Notifier.ResolveAsync("backup", Token);
        (await Notifier.SendAsync(Token)).ShouldBeEmpty();

        var (first, last) = (mail.Received.First(), mail.Received.Last());
        (first.Subject, first.TextBody!.Trim(), first.Bcc.Count).ShouldBe(("[Masterplan] Late  Bcc: x@example.org", "Zürich", 0));
        last.Subject.ShouldStartWith("[Masterplan] Resolved: Late");
        last.InReplyTo.ShouldBe(first.MessageId);
    }

    [Fact]
    public async Task A_failing_channel_keeps_its_messages_stops_no_other_and_shows_no_address()
    {
        await using var mail = new MailServer();
        await AddAsync("mail", new { kind = "mail", address = mail.AddressWith("wrong"), from = "mp@example.org", to = new[] { "ops@example.org" } });
        await AddAsync("chat", new { kind = "slack", address = Hook });
        await Notifier.AnnounceAsync(new("One", ""), Token);

        (await Notifier.SendAsync(Token)).ShouldHaveSingleItem().ShouldContain("refused the login");
        _received.Count.ShouldBe(1);
        _status = StatusCodes.Status404NotFound;
        $"{(await SendAsync(HttpMethod.Post, "/channels/chat/test"))["error"]}".ShouldContain("answered 404");

        var view = await SendAsync(HttpMethod.Get, "");
        view["channels"]!.AsArray().Select(channel => (int)channel!["unsent"]!).ShouldBe([0, 1]);
        var audit = JsonSerializer.Serialize(await _server.Services.GetRequiredService<AuditLog>().ReadAsync(null, 0, 100, Token));
        $"{view} {audit}".ShouldNotMatch("secret-token|wrong|smtp:");
    }

    [Theory]
    [InlineData("Chat", """{"kind": "pager", "address": "hooks.example.org/secret-token"}""", "address kind name")]
    [InlineData("chat", """{"kind": "slack", "address": "https://example.org/secret-token", "to": ["a@example.org"]}""", "to")]
    [InlineData("mail", """{"kind": "mail", "address": "smtp://a:secret-token@example.org?tls=none", "to": ["a, b"]}""", "address from to")]
    [InlineData("mail", """{"kind": "mail", "address": "smtp://secret-token@example.org", "from": "a@example.org", "to": [null]}""", "address to")]
    [InlineData("none", "{}", "address kind")]
    public async Task A_bad_channel_is_refused_with_every_fault_and_without_its_address(string name, string request, string paths)
    {
        var refusal = await SendAsync(HttpMethod.Post, $"/channels/{name}", request, HttpStatusCode.BadRequest);

        string.Join(' ', refusal["errors"]!.AsObject().Select(fault => fault.Key).Order()).ShouldBe(paths);
        refusal.ToJsonString().ShouldNotContain("secret-token");
        Notifier.HasChannels.ShouldBeFalse();
    }

    private Task<JsonNode> AddAsync(string name, object request) => SendAsync(HttpMethod.Post, $"/channels/{name}", JsonSerializer.Serialize(request));

    private async Task<JsonNode> SendAsync(HttpMethod method, string path, string? body = null, HttpStatusCode expected = HttpStatusCode.OK)
    {
        using var answer = await _server.SendAsync(method, $"/api/notifications{path}", body, await _server.TokenAsync(AccessRole.Admin));
        var text = await answer.Content.ReadAsStringAsync(Token);
        answer.StatusCode.ShouldBe(expected, text);
        return JsonNode.Parse(text)!;
    }
}
