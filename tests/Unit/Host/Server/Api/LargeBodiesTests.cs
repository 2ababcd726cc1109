using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Api;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Api;

public sealed class LargeBodiesTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task With_little_memory_large_requests_take_turns_or_are_asked_to_retry()
    {
        var (clock, end, entered) = (new FakeTimeProvider(), new TaskCompletionSource(), 0);
        using var limiter = LargeBodies.LimiterFor(512 << 20);
        var gate = new LargeBodies(_ => ++entered == 1 ? end.Task : Task.CompletedTask, clock, limiter);
        var body = new byte[7_000_000];
        var (first, late) = (SendAsync(body), SendAsync(body));

        (await SendAsync([1])).StatusCode.ShouldBe(200);
        clock.Advance(TimeSpan.FromSeconds(30));
        ((await late).StatusCode, $"{(await late).Headers.RetryAfter}").ShouldBe((503, "10"));

        var patient = SendAsync(body);
        entered.ShouldBe(2);
        end.SetResult();
        (await Task.WhenAll(first, patient)).ShouldAllBe(response => response.StatusCode == 200);

        async Task<HttpResponse> SendAsync(byte[] bytes)
        {
            var context = new DefaultHttpContext { RequestServices = shared.Server.Services };
            (context.Request.Path, context.Request.Body) = ("/workflows/push", new MemoryStream(bytes));
            await gate.InvokeAsync(context);
            return context.Response;
        }
    }

    [Theory]
    [InlineData("JavaScript", "getInput('HttpRequest').content.city")]
    [InlineData("JavaScript", "getParsedContentFromIn().city")]
    [InlineData("Liquid", "{{ Input.HttpRequest.content.city }}")]
    [InlineData("CSharp", "Input.HttpRequest.content.city")]
    public async Task A_large_body_reaches_expressions_but_not_the_record_of_its_step(string syntax, string text)
    {
        var name = await PublishAsync(("content", Input(syntax, text)));

        using var answer = await PostAsync(name, $$"""{"pad": "{{new string('x', 300_000)}}", "city": "Zürich"}""");

        (await answer.Content.ReadAsStringAsync(Token)).ShouldBe("Zürich");
        var instances = shared.Server.Services.GetRequiredService<IWorkflowInstances>();
        var run = (await instances.ListAsync(new() { DefinitionId = name }, Token)).Items.Single();
        (await instances.ExecutionsAsync(run.Id, cancellationToken: Token)).Sum(one => one.Outputs?.Length ?? 0).ShouldBeLessThan(5000);
    }

    [Fact]
    public async Task A_form_may_be_one_large_field_and_a_response_header_may_have_any_letter()
    {
        var name = await PublishAsync(("responseHeaders", Literal("""{"X-City": "Zürich"}""")));

        using var answer = await PostAsync(name, $"payload={new string('x', 5_000_000)}", "application/x-www-form-urlencoded");

        answer.StatusCode.ShouldBe(HttpStatusCode.OK);
        System.Text.Encoding.Latin1.GetBytes(answer.Headers.GetValues("X-City").Single()).ShouldBe("Zürich"u8.ToArray());
    }

    private Task<HttpResponseMessage> PostAsync(string name, string body, string type = "application/json") =>
        shared.Server.SendAsync(HttpMethod.Post, $"/workflows/{name}", body, type: type);

    private async Task<string> PublishAsync((string, JsonNode?) response)
    {
        var name = $"large-{Guid.NewGuid():N}";
        var endpoint = Endpoint("in", name, starts: true, ("requestTimeout", Literal("90s")), ("authorize", Literal(false)));
        var save = Save(name, null, endpoint, Activity("Elsa.WriteHttpResponse", "out", response));
        var token = await shared.Server.TokenAsync(AccessRole.Admin);
        (await shared.Server.SendAsync(HttpMethod.Post, "/elsa/api/workflow-definitions", save, token)).EnsureSuccessStatusCode();
        return name;
    }
}
