using System.Security.Authentication;
using System.Threading.Channels;
using MassTransit;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Execution.Hosts;
using Masterplan.Runtime.Json;

namespace Masterplan.Operations.Messaging;

internal static class Broker
{
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(3);

    /// <summary>A silent broker is noticed after two or three of these.</summary>
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(10);

    /// <summary>Each host has a queue of its own, which is deleted with it: old messages are of no use.</summary>
    public static IServiceCollection AddBroker(this IServiceCollection services, Uri address)
    {
        var faults = new BrokerFaults();
        services.AddMassTransit(bus =>
        {
            bus.DisableUsageTelemetry();
            bus.AddConsumer<HostMessageConsumer>()
                .Endpoint(endpoint => (endpoint.Temporary, endpoint.InstanceId) = (true, Guid.NewGuid().ToString("N")));
            bus.UsingRabbitMq((context, rabbit) =>
            {
                var settings = BrokerAddress.Of(address);
                rabbit.Host(settings.Location, host => Configure(host, settings, faults));
                rabbit.ConfigureJsonSerializerOptions(options =>
                {
                    options.Converters.Insert(0, new EventDataConverter());
                    return options;
                });
                rabbit.ConfigureEndpoints(context);
            });
        });
        // The host starts without the broker, and the bus continues to connect.
        // A broker that does not read would delay the stop.
        services.Configure<MassTransitHostOptions>(options => (options.WaitUntilStarted, options.StopTimeout) = (false, StopPatience));
        // MassTransit logs each attempt, with the address. The watch logs the cause.
        services.AddLogging(logging => logging
            .AddFilter(nameof(MassTransit), LogLevel.None)
            .AddFilter(typeof(BrokerWatch).FullName, LogLevel.Warning));
        return services
            .AddSingleton(faults)
            .AddSingleton<IReceiveEndpointObserver>(faults)
            .AddSingleton<BrokerWatch>()
            .AddHostedService(provider => provider.GetRequiredService<BrokerWatch>())
            .AddSingleton<HostMessagePublisher>()
            .AddSingleton<IHostMessages>(provider => provider.GetRequiredService<HostMessagePublisher>())
            .AddHostedService(provider => provider.GetRequiredService<HostMessagePublisher>());
    }

    private static void Configure(IRabbitMqHostConfigurator host, BrokerAddress address, BrokerFaults faults)
    {
        if (address.User.Length > 0)
        {
            host.Username(address.User);
            host.Password(address.Password);
        }

        host.OnRefreshConnectionFactory = faults.TryConnectionAsync;
        host.RequestedConnectionTimeout(Heartbeat);
        host.ContinuationTimeout(Heartbeat);
        if (!address.SetsHeartbeat)
            host.Heartbeat(Heartbeat);
        if (!address.UsesTls)
            return;

        // MassTransit would use TLS only on port 5671, and accept every certificate.
        host.UseSsl(tls =>
        {
            (tls.Protocol, tls.ServerName, tls.Certificate) = (SslProtocols.None, address.ServerName, address.ClientCertificate);
            tls.CertificateValidationCallback = (_, certificate, chain, errors) =>
                faults.Accepts(address.FaultOf(certificate, chain, errors));
        });
    }
}

/// <summary>Drops messages while the broker is down. Hosts find all work in the database, only later.</summary>
internal sealed class HostMessagePublisher(IBusControl bus, BrokerFaults faults, TimeProvider time) : BackgroundService, IHostMessages
{
    private const string NotReading = "The broker has taken no message for several seconds. "
        + "It is frozen, or its memory or disk runs out: `rabbitmqctl status` lists its alarms.";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestPublish = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(30);
    private readonly Channel<HostMessage> _waiting =
        Channel.CreateBounded<HostMessage>(new BoundedChannelOptions(1000) { FullMode = BoundedChannelFullMode.DropOldest });
    private volatile Refusal? _refusal;

    public string? Failure => _refusal is { } last && time.GetElapsedTime(last.At) < Memory ? last.Why : null;

    public void Send(HostMessage message)
    {
        if (faults.Last is null)
            _waiting.Writer.TryWrite(message);
    }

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
                _refusal = new(exception is TimeoutException ? NotReading : faults.Describe(exception), time.GetTimestamp());
            }
    }

    /// <summary>After a broker's restart, a publish can hang for good (rabbitmq/rabbitmq-dotnet-client#1930).</summary>
    private async Task PublishAsync(HostMessage message, CancellationToken stoppingToken)
    {
        using var late = new CancellationTokenSource(LongestPublish, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stoppingToken);
        try
        {
            await bus.Publish(message, either.Token).WaitAsync(either.Token);
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested)
        {
            throw new TimeoutException(NotReading);
        }
    }

    /// <summary>A broker with an alarm stops reading. Then one message waits, and later ones are dropped: to give each up at once
    /// would fill the connection's memory.</summary>
    private async Task DeliverAsync(Task sending, CancellationToken stoppingToken)
    {
        while (await Task.WhenAny(sending, Task.Delay(Patience, time, stoppingToken)) != sending)
        {
            stoppingToken.ThrowIfCancellationRequested();
            while (_waiting.Reader.TryRead(out _))
                continue;
            _refusal = new(NotReading, time.GetTimestamp());
        }

        await sending;
    }

    private sealed record Refusal(string Why, long At);
}

internal sealed class HostMessageConsumer(IHostMessageReceiver receiver) : IConsumer<HostMessage>
{
    public Task Consume(ConsumeContext<HostMessage> context)
    {
        receiver.Receive(context.Message);
        return Task.CompletedTask;
    }
}

/// <summary>The data of an event has the runtime's plain values. MassTransit would read lists and numbers as other types.</summary>
internal sealed class EventDataConverter : JsonConverter<IReadOnlyDictionary<string, object?>>
{
    public override IReadOnlyDictionary<string, object?>? Read(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        JsonSerializer.Deserialize<Dictionary<string, object?>>(ref reader, RuntimeJson.Options);

    public override void Write(Utf8JsonWriter writer, IReadOnlyDictionary<string, object?> value, JsonSerializerOptions options) =>
        JsonSerializer.Serialize(writer, value, RuntimeJson.Options);
}
