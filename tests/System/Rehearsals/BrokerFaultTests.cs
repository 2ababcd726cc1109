using System.Net;
using Masterplan.Rehearsals.Harness;
using Masterplan.Services;

namespace Masterplan.Rehearsals;

/// <summary>Each way in which a real RabbitMQ fails, at a host's start and in the middle of a run.</summary>
[Trait("Length", "long")]
public sealed class BrokerFaultTests : IAsyncLifetime
{
    private const string Speed = "60";

    /// <summary>Each case has its own broker, so that it inherits no fault.</summary>
    private readonly SharedServices services = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private RabbitMqServer Broker => services.RabbitMq;

    public ValueTask InitializeAsync() => services.InitializeAsync();

    public ValueTask DisposeAsync() => services.DisposeAsync();

    /// <summary>One host runs when the fault begins, and the other starts afterwards.</summary>
    [Theory]
    [InlineData("away", "The broker is away: Connection refused")]
    [InlineData("password", "The broker refuses the login")]
    [InlineData("permissions", "lacks permissions")]
    [InlineData("alarm", "has taken no message")]
    [InlineData("silent", "The broker does not answer")]
    public async Task Hosts_name_the_cause_keep_working_and_recover(string fault, string cause)
    {
        await using var stage = Stage.OfProcesses();
        var connection = await services.ConnectAsync(stage);
        using var early = await ServingHost.StartAsync(stage, Speed, Token);
        early.Use(await stage.KeyAsync());
        await early.UntilReadyAsync(IsReady, Token);
        var run = await early.BootstrapAsync(stage.Spec(masters: 1, workers: 2), Token);

        await SetAsync(fault, isBroken: true);
        List<ServingHost> hosts = [early];
        try
        {
            hosts.Add(stage.Own(await ServingHost.StartAsync(stage, Speed, Token)));
            await stage.UntilAsync(() => Task.FromResult(hosts.TrueForAll(host => host.Log.Contains(cause))));
            foreach (var host in hosts)
                await host.UntilReadyAsync((code, text) => code == HttpStatusCode.OK && text.Contains(cause), Token);
            await SharedServices.UntilAsync(connection, $"SELECT status = 1 FROM instances WHERE id = '{run}'", Token);
        }
        finally
        {
            await SetAsync(fault, isBroken: false);
        }

        foreach (var host in hosts)
            await host.UntilReadyAsync(IsReady, Token);
        await stage.ShouldHaveRunEachStepOnceAsync(run, []);
        foreach (var host in hosts)
            host.Log.Split('\n').Where(line => line.Contains(cause)).ShouldHaveSingleItem();
    }

    private static bool IsReady(HttpStatusCode code, string text) => text.Contains("\"ready\"");

    private async Task SetAsync(string fault, bool isBroken)
    {
        var allowed = isBroken ? "^$" : ".*";
        await (fault switch
        {
            "away" => isBroken ? Broker.StopAsync() : Broker.BeginAsync(Token),
            "password" => Broker.ControlAsync(["change_password", "guest", isBroken ? "other" : "guest"], Token),
            "permissions" => Broker.ControlAsync(["set_permissions", "guest", allowed, allowed, allowed], Token),
            "alarm" => Broker.ControlAsync(["set_vm_memory_high_watermark", isBroken ? "0.00001" : "0.6"], Token),
            _ => Broker.SignalAsync(isBroken ? "STOP" : "CONT"),
        });

        // A connection keeps its login and its permissions.
        if (isBroken && fault is "password" or "permissions")
            await Broker.ControlAsync(["close_all_connections", "test"], Token);
    }
}
