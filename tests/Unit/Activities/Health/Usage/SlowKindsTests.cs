using System.Net;
using Masterplan.Activities.Health.Usage;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Masterplan.Activities.Tests.Health.Usage;

public sealed class SlowKindsTests
{
    [Theory]
    [InlineData(1, 1, "works")]
    [InlineData(10, 30, "unknown")]
    [InlineData(30, 10, "skipped")]
    public async Task A_kind_that_uses_up_the_time_is_not_passed_over(int first, int second, string expected)
    {
        var clock = new FakeTimeProvider();
        await using var services = new ServiceCollection().AddSingleton<TimeProvider>(clock).BuildServiceProvider();
        using var api = new KubernetesApi("fake", new(new SlowApi(clock, first, second)) { BaseAddress = new("https://fake") });
        var scope = new ClusterScope(services, "", TestPlans.Plan(), TestContext.Current.CancellationToken);

        var paths = await DependentKinds.TestAsync(new(scope, api) { Held = [], Masters = [], ReadyNodes = [] });

        var results = paths.Select(path => path switch
        {
            { IsUnknown: true } => "unknown",
            { IsSkipped: true } => "skipped",
            _ => path.Result,
        });
        results.ShouldBe(["works", expected]);
    }

    /// <summary>It has two custom kinds. Reading each takes the given seconds.</summary>
    private sealed class SlowApi(FakeTimeProvider clock, int first, int second) : HttpMessageHandler
    {
        private const string Definitions = """
            {"items": [{"metadata": {"name": "ones.first.org"}}, {"metadata": {"name": "ones.second.org"}}]}
            """;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var last = request.RequestUri!.Segments[^1];
            var seconds = last switch { "first.org" => first, "second.org" => second, _ => 0 };
            for (var passed = 0; passed < seconds; passed++)
            {
                clock.Advance(TimeSpan.FromSeconds(1));
                cancellationToken.ThrowIfCancellationRequested();
            }

            var body = last == "customresourcedefinitions" ? Definitions : "{}";
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent(body) });
        }
    }
}
