using System.Net;
using System.Text.Json;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;

namespace Masterplan.Host.Tests.Server.Api;

public sealed class BadSpecsTests
{
    [Fact]
    public async Task Every_route_that_takes_a_spec_refuses_a_bad_one()
    {
        var manyFaults = string.Join(',', Enumerable.Repeat(1, 100_000));
        string[] objects =
        [
            """{"workers": {"count": 2147483647}, "workerPools": [{"name": "a", "count": 2147483647}]}""",
            """{"workers": {"count": 1e400}}""",
            """{"zone": "a", "zone": "b"}""",
            """{"zone": "\ud800"}""",
            """{"\ud800": 1}""",
            """ "zone: \ud800" """,
            "[1]",
            "{\"access\": {\"apiCidrs\": [" + manyFaults + "]}}",
        ];
        string[] texts = ["? &a [*a]\n: b", "a: [b, {c\nd: e", "workers: {labels: {[a]: b, [c]: d}}", .. objects];
        await using var server = await TestServer.StartWithCloudAsync();
        var token = await server.TokenAsync(AccessRole.Operator);
        var accepted = new List<string>();
        foreach (var spec in texts.Select(text => JsonSerializer.Serialize(text)).Concat(objects))
        {
            await TryAsync("/api/clusters/demo/plan", $$"""{"spec": {{spec}} }""");
            await TryAsync("/api/clusters/demo/artifacts", $$"""{"spec": {{spec}} }""");
            await TryAsync("/workflows/cluster-bootstrap", $$"""{"cluster": "demo", "spec": {{spec}} }""");
        }

        accepted.ShouldBeEmpty();

        async Task TryAsync(string path, string body)
        {
            using var answer = await server.SendAsync(HttpMethod.Post, path, body, token);
            if (answer.StatusCode != HttpStatusCode.BadRequest)
                accepted.Add($"{answer.StatusCode}: {path} {body[..Math.Min(body.Length, 80)]}");
        }
    }
}
