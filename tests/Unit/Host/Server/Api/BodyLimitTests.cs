using System.Net.Sockets;
using System.Text;
using Masterplan.Operations.Access;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Api;

public sealed class BodyLimitTests(KnownCluster fixture) : IClassFixture<KnownCluster>
{
    private const int Limit = 8 * 1024 * 1024;
    private const string Json = "application/json";
    private const string Form = "application/x-www-form-urlencoded";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("/workflows/closed", Json, true)]
    [InlineData("/workflows/closed", Form, true)]
    [InlineData("/workflows/open", Json, true)]
    [InlineData("/workflows/closed", Json, false)]
    [InlineData("/workflows/cluster-backup", Json, false)]
    [InlineData("/api/keys/large", Json, false)]
    [InlineData("/elsa/api/workflow-definitions", Json, false)]
    [InlineData("/elsa/api/workflow-definitions/import", Json, false)]
    [InlineData("/elsa/api/identity/login", Json, false)]
    [InlineData("/login", Form, false)]
    public async Task A_body_that_is_too_large_gets_413_with_or_without_a_length(string path, string type, bool isSigned)
    {
        var token = await fixture.Server.TokenAsync(AccessRole.Admin);
        if (path.Split('/') is [_, "workflows", var name and ("open" or "closed")])
        {
            var save = Save(name, null, Endpoint("in", name, starts: true, ("authorize", Literal(name == "closed"))));
            (await fixture.Server.SendAsync(HttpMethod.Post, "/elsa/api/workflow-definitions", save, token)).EnsureSuccessStatusCode();
        }

        var proof = isSigned ? "X-Hub-Signature-256: sha256=00" : $"Authorization: Bearer {token}";
        var head = $"POST {path} HTTP/1.1\r\nHost: localhost\r\n{proof}\r\nContent-Type: {type}\r\n";
        var chunk = $"{Limit + 1:x}\r\n{new string('x', Limit + 1)}\r\n0\r\n\r\n";

        (await StatusAsync($"{head}Content-Length: {Limit + 1}\r\n\r\n")).ShouldStartWith("HTTP/1.1 413");
        (await StatusAsync($"{head}Transfer-Encoding: chunked\r\n\r\n{chunk}")).ShouldStartWith("HTTP/1.1 413");
    }

    /// <summary>HttpClient would report the closed connection instead of the answer.</summary>
    private async Task<string?> StatusAsync(string request)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(fixture.Server.Address.Host, fixture.Server.Address.Port, Token);
        using var reader = new StreamReader(client.GetStream());
        var status = reader.ReadLineAsync(Token).AsTask();
        var sending = client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request), Token).AsTask();
        await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await status;
    }
}
