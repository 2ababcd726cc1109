using System.Globalization;
using System.Net;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Upgrades.Patches;

namespace Masterplan.Activities.Tests.Upgrades.Patches;

public sealed class PatchPolicyTests
{
    /// <summary>A Tuesday.</summary>
    private static readonly DateTimeOffset Now = Time("12-01 12:00");
    private static readonly KubernetesVersion Current = new(1, 36, 5);
    private static readonly PatchRecord Record = new() { Releases = [new("v1.36.6", Time("11-20 00:00")), new("v1.36.7", Time("11-27 00:00"))] };

    [Theory]
    [InlineData("{}", "v1.36.6", "12-02 04:00")]
    [InlineData("{masters: {start: '11:30'}}", "v1.36.6", "12-01 12:00")]
    [InlineData("{freezes: [2026-12-01..2026-12-03]}", "v1.36.7", "12-04 04:00")]
    [InlineData("{workers: {days: [Sat]}}", "v1.36.7", "12-05 04:00")]
    [InlineData("{masters: {days: [Thu]}, workers: {days: [Sat]}}", "v1.36.6", "12-03 04:00")]
    public void The_highest_release_that_is_old_enough_is_installed_in_the_next_window(string calendar, string version, string at) =>
        new PatchPolicy(Spec($"maintenance: {calendar}"), Current, Record).Next(Now).ShouldBe((version, Time(at)));

    [Fact]
    public void Nothing_is_due_by_default() => new PatchPolicy(new(), Current, Record).Next(Now).ShouldBeNull();

    [Fact]
    public void After_a_failure_or_a_rollback_by_hand_only_higher_versions_are_tried()
    {
        var rolledBack = Record.With(new(UpgradePhase.RolledBack, "v1.36.5", "v1.36.6", Now));
        var failed = rolledBack.Reject(new("v1.36.7", "", Now)).Reject(new("v1.36.6", "", Now));

        new PatchPolicy(Spec(), Current, rolledBack).Next(Now).ShouldBe(("v1.36.7", Time("12-04 04:00")));
        new PatchPolicy(Spec(), Current, failed).Next(Now).ShouldBeNull();
        new PatchPolicy(Spec(), Current with { Patch = 7 }, failed).Rejected.ShouldBeNull();
    }

    [Fact]
    public async Task A_release_counts_from_its_time_upstream_and_only_if_the_mirror_has_it()
    {
        var found = await FindAsync(Spec("artifacts: {mirror: 'https://mirror.example.org'}"), url =>
            url.AbsolutePath.Contains("v1.36.8") || (url.Host == "dl.k8s.io" && url.AbsolutePath.Contains("v1.36.6")) ? HttpStatusCode.OK : HttpStatusCode.NotFound);

        found.ShouldBe([new("v1.36.8", Time("11-11 00:00"))]);
    }

    [Fact]
    public async Task A_spec_with_checksums_gets_only_their_versions_and_upstream_is_not_asked()
    {
        var checksum = $"'{NodeArtifacts.KubeletUrl(new(1, 36, 12))}': {new string('a', 128)}";
        var spec = Spec($"artifacts: {{mirror: 'https://mirror.example.org', checksums: {{{checksum}}} }}");

        var found = await FindAsync(spec, url => url.Host == "dl.k8s.io" ? HttpStatusCode.BadGateway : HttpStatusCode.OK);

        found.ShouldHaveSingleItem().Version.ShouldBe("v1.36.12");
    }

    [Fact]
    public Task A_server_that_is_down_announces_no_release() =>
        Should.ThrowAsync<HttpRequestException>(() => FindAsync(Spec(), _ => HttpStatusCode.ServiceUnavailable));

    private static DateTimeOffset Time(string text) => DateTimeOffset.Parse($"2026-{text}Z", CultureInfo.InvariantCulture);

    private static ClusterSpec Spec(string more = "") => ClusterSpecReader.Read($"kubernetes: {{autoUpgrade: patch}}\n{more}", "demo");

    private static async Task<List<PatchRelease>> FindAsync(ClusterSpec spec, Func<Uri, HttpStatusCode> status)
    {
        using var server = new Server(status);
        using var http = new HttpClient(server);
        return await PatchReleases.FindAsync(new UpstreamArtifacts(http), spec, Current, Now, TestContext.Current.CancellationToken);
    }

    private sealed class Server(Func<Uri, HttpStatusCode> status) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var answer = new HttpResponseMessage(status(request.RequestUri!)) { Content = new StringContent("") };
            answer.Content.Headers.LastModified = request.RequestUri!.Host == "dl.k8s.io" ? Time("11-11 00:00") : Now;
            return Task.FromResult(answer);
        }
    }
}
