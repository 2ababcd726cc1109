using System.Threading.Channels;
using MassTransit;
using Masterplan.Runtime.Execution.Hosts;
using Masterplan.Runtime.Json;

namespace Masterplan.Host.Clusters.Messaging;

internal static class Broker
{
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(3);

    /// <summary>Each host has a queue of its own, which is deleted with it: old messages are of no use.</summary>
    public static IServiceCollection AddBroker(this IServiceCollection services, Uri address)
    {
        services.AddMassTransit(bus =>
        {
            bus.DisableUsageTelemetry();
            bus.AddConsumer<HostMessageConsumer>()
                .Endpoint(endpoint => (endpoint.Temporary, endpoint.InstanceId) = (true, Guid.NewGuid().ToString("N")));
            bus.UsingRabbitMq((context, rabbit) =>
            {
                rabbit.Host(address);
                rabbit.ConfigureEndpoints(context);
            });
        });
        // The host starts without the broker, and the bus continues to connect.
        // A broker that does not read would delay the stop.
        services.Configure<MassTransitHostOptions>(options => (options.WaitUntilStarted, options.StopTimeout) = (false, StopPatience));
        return services
            .AddSingleton<HostMessagePublisher>()
            .AddSingleton<IHostMessages>(provider => provider.GetRequiredService<HostMessagePublisher>())
            .AddHostedService(provider => provider.GetRequiredService<HostMessagePublisher>());
    }
}

/// <summary>Drops messages while the broker is down. Hosts find all work in the database, only later.</summary>
internal sealed class HostMessagePublisher(IBusControl bus, TimeProvider time) : BackgroundService, IHostMessages
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestPublish = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(30);
    private readonly Channel<HostMessage> _waiting =
        Channel.CreateBounded<HostMessage>(new BoundedChannelOptions(1000) { FullMode = BoundedChannelFullMode.DropOldest });
    private volatile Refusal? _refusal;

    public string? Failure => bus.CheckHealth() is { Status: not BusHealthStatus.Healthy } health
        ? health.Description
        : _refusal is { } last && time.GetElapsedTime(last.At) < Memory ? last.Why : null;

    public void Send(HostMessage message) => _waiting.Writer.TryWrite(message);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await foreach (var message in _waiting.Reader.ReadAllAsync(stoppingToken))
            try
            {
                await DeliverAsync(PublishAsync(message, stoppingToken), stoppingToken);
                _refusal = null;
            }
            catch (Exception exception) when (!stoppingToken.IsCancellationRequested)
            {
                _refusal = new(exception.Message, time.GetTimestamp());
            }
    }

    /// <summary>After a broker's restart, a publish can hang for good (rabbitmq/rabbitmq-dotnet-client#1930).</summary>
    private async Task PublishAsync(HostMessage message, CancellationToken stoppingToken)
    {
        using var late = new CancellationTokenSource(LongestPublish, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stoppingToken);
        try
        {
            var envelope = new HostEnvelope { Json = RuntimeJson.Serialize(message) };
            await bus.Publish(envelope, either.Token).WaitAsync(either.Token);
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested)
        {
            throw new TimeoutException("The broker has taken no message for a minute. `rabbitmqctl status` lists its alarms.");
        }
    }

    /// <summary>A broker with an alarm stops reading. Then one message waits, and later ones are dropped: to give each up at once
    /// would fill the connection's memory.</summary>
    private async Task DeliverAsync(Task sending, CancellationToken stoppingToken)
    {
        var began = time.GetTimestamp();
        while (await Task.WhenAny(sending, Task.Delay(Patience, time, stoppingToken)) != sending)
        {
            stoppingToken.ThrowIfCancellationRequested();
            while (_waiting.Reader.TryRead(out _))
                continue;
            _refusal = new($"The broker has taken no message for {time.GetElapsedTime(began).TotalSeconds:0} s, as it does while its "
                + "memory or disk runs out: `rabbitmqctl status` lists its alarms. It is tried until it does.", time.GetTimestamp());
        }

        await sending;
    }

    private sealed record Refusal(string Why, long At);
}

internal sealed class HostMessageConsumer(IHostMessageReceiver receiver) : IConsumer<HostEnvelope>
{
    public Task Consume(ConsumeContext<HostEnvelope> context)
    {
        receiver.Receive(RuntimeJson.Deserialize<HostMessage>(context.Message.Json)!);
        return Task.CompletedTask;
    }
}

public sealed record HostEnvelope
{
    public required string Json { get; init; }
}
