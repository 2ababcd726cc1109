using System.Net;
using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Tests.Kubernetes;

public sealed class PagedListTests
{
    [Theory]
    [InlineData(HttpStatusCode.Gone, true)]
    [InlineData(HttpStatusCode.Forbidden, false)]
    public async Task A_step_repeats_a_list_whose_continuation_has_expired(HttpStatusCode second, bool isTransient)
    {
        using var api = new KubernetesApi("fake", new(new TwoPages(second)) { BaseAddress = new("https://fake") });
        var token = TestContext.Current.CancellationToken;

        var fault = await Should.ThrowAsync<KubernetesException>(async () => await api.PagesAsync("/api/v1/pods", token).ToListAsync(token));

        fault.IsTransient.ShouldBe(isTransient);
    }

    private sealed class TwoPages(HttpStatusCode second) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var status = request.RequestUri!.Query.EndsWith("continue=next", StringComparison.Ordinal) ? second : HttpStatusCode.OK;
            return Task.FromResult(new HttpResponseMessage(status) { Content = new StringContent("""{"metadata": {"continue": "next"}}""") });
        }
    }
}
