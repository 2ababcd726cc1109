using System.Net;
using System.Threading.Channels;

namespace Masterplan.Exoscale.Tests.Http;

public sealed class SharedReadTests : HttpMessageHandler
{
    private readonly Channel<TaskCompletionSource<HttpResponseMessage>> _requests = Channel.CreateUnbounded<TaskCompletionSource<HttpResponseMessage>>();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory(Timeout = 60_000)]
    [InlineData(HttpStatusCode.OK, "new")]
    [InlineData(HttpStatusCode.Forbidden, "refused")]
    public async Task Callers_during_a_request_share_the_next_one(HttpStatusCode status, string outcome)
    {
        using var api = new ExoscaleApi(TestApi.Options, connection: this);
        var calls = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => NameAsync(api, TestContext.Current.CancellationToken)));
        await AnswerAsync("old");
        await AnswerAsync("new", status);
        (await calls).ShouldBe(["old", outcome, outcome, outcome]);
    }

    [Fact(Timeout = 60_000)]
    public async Task Cancelled_caller_does_not_cancel_the_others()
    {
        using var api = new ExoscaleApi(TestApi.Options, connection: this);
        using var cancellation = new CancellationTokenSource();
        var (first, second, third) = (NameAsync(api, Token), NameAsync(api, cancellation.Token), NameAsync(api, Token));
        await AnswerAsync("old");
        await _requests.Reader.ReadAsync(TestContext.Current.CancellationToken);
        await cancellation.CancelAsync();
        await AnswerAsync("new");
        await second.ShouldThrowAsync<OperationCanceledException>();
        (await first, await third).ShouldBe(("old", "new"));
    }

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var answer = new TaskCompletionSource<HttpResponseMessage>();
        _requests.Writer.TryWrite(answer);
        return answer.Task.WaitAsync(cancellationToken);
    }

    private static async Task<string> NameAsync(ExoscaleApi api, CancellationToken cancellationToken)
    {
        try
        {
            return (await api.Instances.ListAsync(cancellationToken: cancellationToken)).Single().Name;
        }
        catch (ExoscaleException)
        {
            return "refused";
        }
    }

    private async Task AnswerAsync(string name, HttpStatusCode status = HttpStatusCode.OK) =>
        (await _requests.Reader.ReadAsync(Token)).SetResult(new(status) { Content = new StringContent($$"""{"instances":[{"name":"{{name}}"}]}""") });
}
