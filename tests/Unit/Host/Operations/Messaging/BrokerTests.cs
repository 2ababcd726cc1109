using System.Threading.Channels;
using MassTransit;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Messaging;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution.Hosts;
using Masterplan.Services;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Masterplan.Host.Tests.Operations.Messaging;

public sealed class BrokerTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Needs", "system")]
    public async Task What_one_host_sends_every_host_gets_whole()
    {
        await using var broker = await RabbitMqServer.StartAsync(cancellationToken: Token);
        await using var one = new Member(broker.Address);
        await using var two = new Member(broker.Address);
        await one.StartAsync();
        await two.StartAsync();
        var message = Message("first");

        var got = await SendUntilGotAsync(one, two, message);
        got.Look.ShouldBe(message.Look);
        got.Answer.ShouldBeEquivalentTo(message.Answer);
        got.Events.Single().ShouldBeEquivalentTo(message.Events.Single() with { Data = got.Events.Single().Data });
        got.Events.Single().Data!["Attempt"].ShouldBe(3L);
    }

    // MassTransit waits up to 30 s between two attempts to connect.
    [Fact]
    [Trait("Length", "long")]
    public async Task Messages_arrive_again_after_the_broker_was_away()
    {
        await using var broker = await RabbitMqServer.StartAsync(cancellationToken: Token);
        await using var one = new Member(broker.Address);
        await using var two = new Member(broker.Address);
        await one.StartAsync();
        await two.StartAsync();
        await SendUntilGotAsync(one, two, Message("first"));

        await broker.StopAsync();
        await UntilAsync(() => one.Failure is not null);
        one.Post.Send(Message("lost"));
        await broker.BeginAsync(Token);
        (await SendUntilGotAsync(one, two, Message("second"))).Look.ShouldBe(["second"]);
        await UntilAsync(() => one.Failure is null && two.Failure is null);
    }

    // Alone, for it measures this process' memory.
    [Theory(DisableParallelization = true)]
    [Trait("Length", "long")]
    [InlineData("set_vm_memory_high_watermark", "0.00001", "0.6")]
    [InlineData("set_disk_free_limit", "999999GB", "1MB")]
    public async Task Broker_with_an_alarm_holds_up_nobody_and_is_told_of_until_it_takes_messages_again(string limit, string alarming, string calm)
    {
        await using var broker = await RabbitMqServer.StartAsync(cancellationToken: Token);
        await using var one = new Member(broker.Address);
        await using var two = new Member(broker.Address);
        await one.StartAsync();
        await two.StartAsync();
        await SendUntilGotAsync(one, two, Message("first"));

        await broker.ControlAsync([limit, alarming], Token);
        var size = new string('x', 20_000);
        await Task.Run(() => UntilAsync(() =>
        {
            // The alarm lasts until the test lifts it, so a sender that waited for the broker would never return.
            for (var count = 0; count < 100; count++)
                one.Post.Send(Message(size));
            return one.Failure is not null;
        }), Token).WaitAsync(TestServer.Guard, Token);
        one.Failure!.ShouldStartWith("The broker has taken no message for ");
        one.Failure.ShouldContain("rabbitmqctl status");
        var before = GC.GetTotalMemory(forceFullCollection: true);
        for (var second = 0; second < 12; second++)
        {
            for (var count = 0; count < 500; count++)
                one.Post.Send(Message(new string('y', 20_000)));
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, Token);
        }

        // What was sent is 240 MB in UTF-16; what waits is dropped every few seconds.
        (GC.GetTotalMemory(forceFullCollection: true) - before).ShouldBeLessThan(60_000_000);

        await broker.ControlAsync([limit, calm], Token);
        (await SendUntilGotAsync(one, two, Message("second"))).Look.ShouldBe(["second"]);
        await UntilAsync(() => one.Failure is null);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Host_stops_at_once_though_the_broker_has_an_alarm()
    {
        await using var broker = await RabbitMqServer.StartAsync(cancellationToken: Token);
        await using var one = new Member(broker.Address);
        await one.StartAsync();
        await broker.ControlAsync(["set_vm_memory_high_watermark", "0.00001"], Token);
        await UntilAsync(() =>
        {
            one.Post.Send(Message("first"));
            return one.Failure is not null;
        });

        // The alarm is never lifted, so only the limit of the stop ends it.
        one.StopLimit.ShouldNotBeNull().ShouldBeLessThan(TimeSpan.FromSeconds(8));
        await one.DisposeAsync().AsTask().WaitAsync(TestServer.Guard, Token);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Each_address_works_or_gets_its_cause()
    {
        using var files = new BrokerCertificates();
        var port = ServerProcess.FreePort();
        await using var broker = await RabbitMqServer.StartAsync(files.Configuration(port), Token);
        await broker.ControlAsync(["change_password", "guest", "a+b/c@d: %"], Token);
        var (login, trust) = ("guest:a+b%2Fc%40d%3A%20%25", $"cacertfile={files.Authority}&certfile={files.Certificate}&keyfile={files.Key}");
        (string Address, string? Cause)[] cases =
        [
            ($"amqp://{login}@127.0.0.1:{broker.Port}/%2F", null),
            ($"amqps://{login}@localhost:{port}/?{trust}", null),
            ($"amqps://{login}@127.0.0.1:{port}/?{trust}&server_name_indication=localhost", null),
            ($"amqps://{login}@127.0.0.1:{port}/?{trust}&verify=verify_none", null),
            ($"amqps://{login}@127.0.0.1:{port}/?{trust}", "for another name"),
            ($"amqps://{login}@localhost:{port}/", "its CA is unknown"),
            ($"amqps://{login}@localhost:{port}/?cacertfile={files.Authority}", "client's certificate"),
            ($"amqps://{login}@localhost:{broker.Port}/", "the scheme, the port"),
            ($"amqp://{login}@localhost:{port}/", "the scheme, the port"),
            ($"amqp://{login}@127.0.0.1:{broker.Port}/elsewhere", "vhost elsewhere not found"),
            ($"amqp://guest:guest@127.0.0.1:{broker.Port}/", "refuses the login"),
        ];

        foreach (var (address, cause) in cases)
        {
            await using var member = new Member(address);
            await member.StartAsync();
            await UntilAsync(() => member.Failure is null || member.HasTried);

            (member.Failure ?? "It works.").ShouldContain(cause ?? "It works.", customMessage: address);
            if (cause is null)
                await SendUntilGotAsync(member, member, Message("first"));
        }
    }

    private static HostMessage Message(string look) => new()
    {
        Host = "one",
        Look = [look],
        RequestId = "request",
        Answer = new HttpAnswer(201, "text/plain", "made", new Dictionary<string, string> { ["X-Kind"] = "test" }),
        Events =
        [
            new RunEvent
            {
                EventName = "Completed", InstanceId = "instance", RootInstanceId = "root", DefinitionId = "definition",
                Timestamp = new DateTimeOffset(2026, 3, 1, 12, 0, 0, TimeSpan.Zero), Data = new Dictionary<string, object?> { ["Attempt"] = 3 },
            },
        ],
    };

    /// <summary>A queue that is just being bound misses what is sent before: messages may be lost, so it is said again.</summary>
    private static async Task<HostMessage> SendUntilGotAsync(Member from, Member to, HostMessage message)
    {
        HostMessage? got = null;
        await UntilAsync(() =>
        {
            from.Post.Send(message);
            while (to.Got.Reader.TryRead(out var next))
                if (next.Look.SequenceEqual(message.Look))
                    got = next;
            return got is not null;
        });
        return got!;
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Token);
        limit.CancelAfter(TestServer.Guard);
        while (!condition())
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, limit.Token);
    }

    private sealed class Member : IHostMessageReceiver, IAsyncDisposable
    {
        private readonly ServiceProvider services;
        private bool isDisposed;

        public Member(string address) =>
            services = new ServiceCollection().AddLogging().AddSingleton(TimeProvider.System).AddSingleton<IHostMessageReceiver>(this).AddBroker(new Uri(address)).BuildServiceProvider();

        public Channel<HostMessage> Got { get; } = Channel.CreateUnbounded<HostMessage>();

        public HostMessagePublisher Post => services.GetRequiredService<HostMessagePublisher>();

        public string? Failure => services.GetRequiredService<BrokerWatch>().Failure;

        public bool HasTried => services.GetRequiredService<BrokerFaults>().Last is not null;

        public TimeSpan? StopLimit => services.GetRequiredService<IOptions<MassTransitHostOptions>>().Value.StopTimeout;

        public void Receive(HostMessage message) => Got.Writer.TryWrite(message);

        public async Task StartAsync()
        {
            foreach (var hosted in services.GetServices<IHostedService>())
                await hosted.StartAsync(Token);
        }

        public async ValueTask DisposeAsync()
        {
            if (isDisposed)
                return;
            isDisposed = true;
            foreach (var hosted in services.GetServices<IHostedService>().Reverse())
                await hosted.StopAsync(CancellationToken.None);
            await services.DisposeAsync();
        }
    }
}
