using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Execution.Hosts;

namespace Masterplan.Runtime.Execution;

internal sealed class HttpAnswers(HostNotifications notifications) : IHttpAnswers
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource<HttpAnswer>> _waiting = new();

    public IHttpExpectation Expect(string requestId) => new Expectation(this, requestId);

    public bool Give(string requestId, HttpAnswer answer) => GiveLocally(requestId, answer) || notifications.TryAnswer(requestId, answer);

    public bool GiveLocally(string requestId, HttpAnswer answer) =>
        _waiting.TryGetValue(requestId, out var waiting) && waiting.TrySetResult(answer);

    private sealed class Expectation(HttpAnswers answers, string requestId) : IHttpExpectation
    {
        public Task<HttpAnswer> Answer { get; } =
            (answers._waiting[requestId] = new TaskCompletionSource<HttpAnswer>(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

        public void Dispose() => answers._waiting.TryRemove(requestId, out _);
    }
}
