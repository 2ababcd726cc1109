using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Upgrades;

namespace Masterplan.Activities.Tests.Upgrades;

public sealed class UpgradeFindingsTests
{
    /// <summary>As kube-apiserver writes it (k8s.io/apiserver, endpoints/metrics).</summary>
    private const string Metrics = """
        # HELP apiserver_requested_deprecated_apis [STABLE] Gauge of deprecated APIs that have been requested
        # TYPE apiserver_requested_deprecated_apis gauge
        apiserver_requested_deprecated_apis{group="flowcontrol.apiserver.k8s.io",removed_release="1.37",resource="flowschemas",subresource="",version="v1beta3"} 1
        apiserver_requested_deprecated_apis{group="policy",removed_release="1.40",resource="podsecuritypolicies",subresource="",version="v1beta1"} 1
        apiserver_requested_deprecated_apis{group="",removed_release="",resource="componentstatuses",subresource="",version="v1"} 1
        """;

    [Theory]
    [InlineData(36, 0)]
    [InlineData(37, 1)]
    [InlineData(40, 2)]
    public void Apis_that_the_version_removes_are_named(int minor, int findings) => UpgradeFindings.RemovedApis(Metrics, minor).Count().ShouldBe(findings);

    [Fact]
    public void A_finding_names_resource_and_version() =>
        UpgradeFindings.RemovedApis(Metrics, 37).Single().ShouldStartWith("Clients use flowschemas of flowcontrol.apiserver.k8s.io/v1beta3, which Kubernetes 1.37 removes.");

    [Fact]
    public async Task Requests_to_any_API_server_are_named_once()
    {
        using KubernetesApi quiet = Serving(""), second = Serving(Metrics), third = Serving(Metrics);
        (await UpgradeFindings.ReadAsync(quiet, [quiet, second, third], 37, TestContext.Current.CancellationToken))
            .ShouldHaveSingleItem().ShouldContain("flowschemas");
    }

    private static KubernetesApi Serving(string metrics) =>
        new("https://master", new HttpClient(new Server(metrics)) { BaseAddress = new("https://master") });

    private sealed class Server(string metrics) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage
            {
                Content = new StringContent(request.RequestUri!.AbsolutePath == "/metrics" ? metrics : """{"items":[]}"""),
            });
    }
}
