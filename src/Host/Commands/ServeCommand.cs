using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Server.Composition;
using Masterplan.Server.Pages;

namespace Masterplan.Host.Commands;

internal static class ServeCommand
{
    /// <summary>Service managers usually kill a process ten seconds after they asked it to stop.</summary>
    internal static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(8);
    private static readonly Option<string> Urls =
        CommonOptions.Of("--urls", "URL", "The addresses to listen on. All but loopback need https.", _ => "http://127.0.0.1:5080");
    private static readonly Option<FileInfo?> Certificate =
        CommonOptions.Of<FileInfo?>("--certificate", "FILE", "The certificate for https, with its chain (PEM).");
    private static readonly Option<FileInfo?> Key = CommonOptions.Of<FileInfo?>("--key", "FILE", "The certificate's private key (PEM).");
    private static readonly Option<bool> InsecureHttp =
        CommonOptions.Of<bool>("--insecure-http", null, "Listen beyond loopback without TLS. Passwords then travel unencrypted.");
    private static readonly Option<int?> AutoscalerPort = CommonOptions.Of<int?>("--autoscaler-port", "PORT",
        "Serve the autoscalers of clusters on this port, with TLS. Their spec's addOns.autoscaler names it.");

    public static Command Create() =>
        new Command("serve",
            "Run the server until it is stopped: workflows, schedules, the console, Studio and the APIs.")
        {
            Urls, Certificate, Key, InsecureHttp, AutoscalerPort,
        }.WithRehearsal().Running(RunAsync);

    /// <summary>Stops without waiting for a database that does not answer.</summary>
    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var serving = Task.Run(() => ServeAsync(parsed, cancellationToken), CancellationToken.None);
        await Task.WhenAny(serving, Task.Delay(Timeout.InfiniteTimeSpan, Surroundings.Current.Clock, cancellationToken));
        if (await Task.WhenAny(serving, Task.Delay(StopPatience, Surroundings.Current.Clock, CancellationToken.None)) == serving)
            return await serving;
        await Console.Error.WriteLineAsync($"Not everything had stopped after {StopPatience.TotalSeconds:0} s, "
            + "perhaps because the database does not answer. Active runs continue from their last checkpoint when their lease has ended.",
            CancellationToken.None);
        return ExitCodes.Success;
    }

    private static async Task<int> ServeAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var folder = parsed.Folder();
        var certificate = ServerCertificate.Read(parsed.GetValue(Certificate), parsed.GetValue(Key), Surroundings.Current.Clock);
        var urls = ListenAddress.Check(parsed.GetValue(Urls)!, certificate is not null, parsed.GetValue(InsecureHttp));
        var autoscalerPort = parsed.GetValue(AutoscalerPort);
        if (autoscalerPort is < 1 or > 65535)
            throw new ConfigurationException("The option --autoscaler-port", "", $"{autoscalerPort} is not a port.");
        var store = StoreSettings.Read(folder);
        var heartbeat = HeartbeatAddress.Read();
        CheckAccessSettings();
        using var hold = await TakeAsync(folder, store, cancellationToken);
        var cloud = CloudConnector.Connect(folder, parsed.GetValue(CommonOptions.Cloud), parsed.Rehearsal(), cancellationToken);
        var setup = new HostSetup(folder, HostRole.Serves, hold is null ? urls : $"{urls};http://unix:{hold.Socket}")
        {
            Cloud = cloud, Certificate = certificate, AutoscalerPort = autoscalerPort, Store = store, Heartbeat = heartbeat,
        };
        await using var host = await MasterplanHost.CreateAsync(setup, cancellationToken);
        var password = await host.Services.GetRequiredService<Accounts>().EnsureAdminAsync();
        await host.StartAsync(cancellationToken);
        if (hold is not null)
            File.SetUnixFileMode(hold.Socket, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        if (password is not null)
            Console.WriteLine($"The first user is '{Accounts.FirstAdmin}' with the "
                + $"password '{password}'. It is shown this once; `masterplan users password {Accounts.FirstAdmin}` sets another.");
        if (host.Services.GetRequiredService<TimeProvider>() is HostClock clock)
            Console.WriteLine($"The calendar is ahead of the machine's clock ({HostClock.Setting}): it begins at {clock.GetUtcNow():u}.");
        var address = new Uri(urls).Port == 0 ? host.Address.GetLeftPart(UriPartial.Authority) : urls;
        Console.WriteLine(
            $"Executing the runs of '{folder.Root}' on {await cloud.Endpoint}; clusters and Studio at {address}. Stop with Ctrl-C.");
        Console.WriteLine($"Console: {address}");
        await host.WaitForShutdownAsync(cancellationToken);
        return ExitCodes.Success;
    }

    /// <summary>Wrong settings must stop the command before it starts a rehearsal.</summary>
    private static void CheckAccessSettings()
    {
        TrustedProxies.Read();
        if (IdentityProvider.FromEnvironment() is null && Settings.Variable(IdentityProvider.ClientSetting) is { Length: > 0 })
            Console.Error.WriteLine($"masterplan: single sign-on is off, because {IdentityProvider.IssuerSetting} is not set.");
    }

    /// <summary>On a shared database, hosts of one folder work side by side, and the first answers on its socket.</summary>
    private static async Task<FolderHold?> TakeAsync(DataFolder folder, StoreSettings store, CancellationToken cancellationToken)
    {
        for (var isFirst = true; ; isFirst = false)
        {
            if (folder.TryTake("serve", Surroundings.Current.Clock) is { } hold)
                return hold;
            if (store.IsShared)
                return null;
            if (isFirst)
                await Console.Error.WriteLineAsync(
                    $"Waiting until the data folder is free. {folder.InUse().Message}", CancellationToken.None);
            await Task.Delay(TimeSpan.FromMilliseconds(100), Surroundings.Current.Clock, cancellationToken);
        }
    }
}
