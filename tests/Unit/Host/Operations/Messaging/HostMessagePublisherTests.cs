using System.Reflection;
using System.Threading.Channels;
using MassTransit;
using Masterplan.Operations.Messaging;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;

namespace Masterplan.Host.Tests.Operations.Messaging;

public sealed class HostMessagePublisherTests
{
    [Fact]
    public async Task Bus_reports_no_usage_to_its_vendor()
    {
        await using var services = new ServiceCollection().AddLogging().AddBroker(new("amqp://127.0.0.1")).BuildServiceProvider();

        services.GetRequiredService<IOptions<UsageTelemetryOptions>>().Value.Enabled.ShouldBeFalse();
    }

    [Fact]
    public async Task Publish_that_hangs_is_given_up_after_a_minute()
    {
        var (time, token) = (new FakeTimeProvider(), TestContext.Current.CancellationToken);
        var bus = DispatchProxy.Create<IBusControl, HangingBus>();
        using var publisher = new HostMessagePublisher(bus, new(), time);
        await publisher.StartAsync(token);
        publisher.Send(null!);
        var publish = await ((HangingBus)bus).Calls.Reader.ReadAsync(token);

        time.Advance(TimeSpan.FromSeconds(59));
        publish.IsCancellationRequested.ShouldBeFalse();
        time.Advance(TimeSpan.FromSeconds(1));
        publish.IsCancellationRequested.ShouldBeTrue();
    }

    public class HangingBus : DispatchProxy
    {
        public Channel<CancellationToken> Calls { get; } = Channel.CreateUnbounded<CancellationToken>();

        protected override object Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            Calls.Writer.TryWrite((CancellationToken)args![^1]!);
            return new TaskCompletionSource().Task;
        }
    }
}
