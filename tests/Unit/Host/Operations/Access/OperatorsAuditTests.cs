using System.Net;
using Masterplan.Operations.Access;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Operations.Access;

public sealed class OperatorsAuditTests(TwoClusters fixture) : IClassFixture<TwoClusters>
{
    [Theory]
    [InlineData("admin", "staging prod host password")]
    [InlineData("operator", "staging prod")]
    [InlineData("limited", "staging")]
    public async Task A_reader_gets_the_entries_of_their_clusters(string reader, string expected)
    {
        var mark = $"{Guid.NewGuid():N}";
        var log = fixture.Server.Services.GetRequiredService<AuditLog>();
        await log.AddAsync(log.Command($"{mark}-staging") with { Cluster = "staging" });
        await log.AddAsync(log.Command($"{mark}-prod") with { Cluster = "prod" });
        await log.AddAsync(log.Command($"{mark}-host"));
        await log.AddAsync(log.Command("Log in") with { Cluster = "staging", Detail = SshAudit.Describe("worker-1", $"{mark}-password") });
        var token = reader == "limited"
            ? await fixture.StagingKeyAsync()
            : await fixture.Server.TokenAsync(Enum.Parse<AccessRole>(reader, ignoreCase: true));

        foreach (var path in new[] { "/api/audit", "/api/audit?since=1h", "/audit" })
        {
            using var answer = await fixture.Server.SendAsync(HttpMethod.Get, path, token: token);
            var text = await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);

            string[] all = ["staging", "prod", "host", "password"];
            string.Join(' ', all.Where(entry => text.Contains($"{mark}-{entry}"))).ShouldBe(expected, path);
        }
    }

    [Fact]
    public async Task Another_cluster_a_viewer_and_an_operators_check_are_refused()
    {
        var (viewer, limited) = (await fixture.Server.TokenAsync(AccessRole.Viewer), await fixture.StagingKeyAsync());

        (await fixture.GetAsync("/api/audit?cluster=prod", limited)).ShouldBe(HttpStatusCode.Forbidden, "is limited to staging");
        (await fixture.GetAsync("/api/audit", viewer)).ShouldBe(HttpStatusCode.Forbidden);
        (await fixture.GetAsync("/api/audit/check", limited)).ShouldBe(HttpStatusCode.Forbidden);
    }
}
