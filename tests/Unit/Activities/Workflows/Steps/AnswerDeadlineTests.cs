using System.Net;
using System.Net.Sockets;
using Masterplan.Activities.Workflows.Steps;
using Microsoft.Extensions.Time.Testing;

namespace Masterplan.Activities.Tests.Workflows.Steps;

public sealed class AnswerDeadlineTests
{
    [Fact]
    public async Task A_silent_server_is_named_and_the_fault_is_transient()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var clock = new FakeTimeProvider();
        using var http = AnswerDeadline.Client("The mirror", new SocketsHttpHandler { UseProxy = false }, clock);
        var asking = http.GetAsync($"http://{listener.LocalEndpoint}/", TestContext.Current.CancellationToken);
        clock.Advance(TimeSpan.FromSeconds(59));
        asking.IsCompleted.ShouldBeFalse();
        clock.Advance(TimeSpan.FromSeconds(1));
        var fault = await Should.ThrowAsync<HttpRequestException>(asking);
        fault.Message.ShouldBe($"The mirror at '{listener.LocalEndpoint}' did not answer within 60 s.");
        Transience.IsTransient(fault).ShouldBeTrue();
    }
}
