using Masterplan.Activities.Authoring;
using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Monitoring.Notifications;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Steering;
using Masterplan.Rehearsal.Nodes.Client;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Composition;
using Microsoft.Data.Sqlite;
using OpenTelemetry.Metrics;

namespace Masterplan.Simulator.Actors;

/// <summary>
/// The server of a history, as `masterplan serve` composes it. It can be killed, and its machine can be lost.
/// </summary>
internal sealed class SimulatedHost(Scene scene, string name = "host")
{
    private static readonly string[] SettingPrefixes = ["MASTERPLAN_", "EXOSCALE_", "EXO_", "OTEL_"];
    private VirtualProcess? _process;
    private MasterplanHost? _host;
    private int _machine = 1;

    /// <summary>Raised when the machine is lost, with its database and its runs.</summary>
    public event Action? Lost;
    private readonly string? _activities = Settings.Variable("MASTERPLAN_ACTIVITIES");

    public bool IsRunning => _host is not null;

    public IServiceProvider Services => _host!.Services;

    /// <summary>Where people with API keys reach it, in memory. Each machine has its own port.</summary>
    public string Address => $"http://127.0.0.1:{(this == scene.Host ? 5000 : 6000) + _machine}";

    /// <summary>No setting of the real process applies, except for the folder of the user's own activities.</summary>
    public Dictionary<string, string?> Variables()
    {
        var variables = Environment.GetEnvironmentVariables().Keys.Cast<string>()
            .Where(name => SettingPrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)))
            .ToDictionary(name => name, string? (_) => null, StringComparer.Ordinal);
        variables["MASTERPLAN_ACTIVITIES"] = _activities;
        variables["MASTERPLAN_DATA"] = Data;
        variables["MASTERPLAN_KEYS"] = Keys;
        variables["MASTERPLAN_ALLOW_PRIVATE_ADDRESSES"] = "true";
        variables[BucketKey.IdSetting] = variables[BucketKey.SecretSetting] = "simulated";
        return variables;
    }

    private string Keys => Path.Combine(scene.Folder, "keys");

    private string Data => Path.Combine(scene.Folder, $"{name}-{_machine}");

    public async Task StartAsync()
    {
        _process = scene.NewProcess();
        var silent = new ProgramSetup(Variables(), TextWriter.Null, TextWriter.Null);
        _host = await VirtualProgram.RunAsync(_process, silent, ServeAsync);
    }

    /// <summary>Starts runs as an admin would, at any step and with any input.</summary>
    public async Task<IReadOnlyList<string>> StartRunsAsync(StartRequest start, int count = 1)
    {
        var admin = Requester.Masterplan with { IsAdmin = true };
        var request = new RunRequest(start) { Count = count };
        var started = await Services.GetRequiredService<RunStarting>().StartAsync(admin, request, CancellationToken.None);
        return started.Runs;
    }

    public async Task<string> StartRunAsync(StartRequest start) => (await StartRunsAsync(start))[0];

    public Task PublishEventAsync(string name, string? run = null) =>
        Services.GetRequiredService<RunSteering>().PublishEventAsync(Requester.Masterplan, name, run: run);

    public Task AddUserWorkflowsAsync() => _process!.RunAsync(async () =>
    {
        await AddUserWorkflowsAsync(Services);
        return true;
    });

    public async Task KillAsync()
    {
        _host = null;
        await _process!.KillAsync();
    }

    /// <summary>Does this when the host has been awake for so long. Sleeps and outages do not count.</summary>
    public void AfterWorking(int seconds, Func<Task> act)
    {
        var pause = IsRunning ? TimeSpan.FromSeconds(1) : TimeSpan.FromHours(1);
        var machine = _machine;
        scene.Agenda.After(pause, async () =>
        {
            if (machine != _machine)
                return;

            if (!IsRunning)
                AfterWorking(seconds, act);
            else if (seconds > 1)
                AfterWorking(seconds - 1, act);
            else
                await act();
        });
    }

    /// <summary>Continues on a new machine, which has the key ring, and perhaps a copy of a database.</summary>
    public async Task MoveAsync(string? database = null)
    {
        if (IsRunning)
            await KillAsync();

        _machine++;
        Lost?.Invoke();
        if (database is not null)
        {
            Directory.CreateDirectory(Data, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            File.Copy(database, new DataFolder(Data).Database);
        }

        await StartAsync();
    }

    /// <summary>Continues on a new machine, whose owner has kept only the recovery code.</summary>
    public async Task MoveWithRecoveryCodeAsync()
    {
        if (IsRunning)
            await KillAsync();

        var ring = new KeyRingFolder(new(Keys));
        var code = RecoveryCode.Of(ring.ReadFiles());
        Array.ForEach(Directory.GetFiles(Keys), File.Delete);
        RecoveryCode.Read(code, ring.ReadFiles()).ForEach(ring.Add);
        await MoveAsync();
    }

    /// <summary>As `.backup` of sqlite3 does it, while the host works.</summary>
    public void CopyDatabase(string copy)
    {
        using var source = Open(new DataFolder(Data).Database);
        using var target = Open(copy);
        source.BackupDatabase(target);
    }

    /// <summary>Null before the bootstrap has stored the cluster, and after the teardown.</summary>
    public async Task<ClusterPlan?> FindPlanAsync()
    {
        var registry = Services.GetRequiredService<ClusterRegistry>();
        return await registry.FindAsync(scene.Name) is null ? null : await registry.PlanAsync(scene.Name);
    }

    private static SqliteConnection Open(string file)
    {
        var settings = new SqliteConnectionStringBuilder { DataSource = file, Pooling = false };
        var connection = new SqliteConnection(settings.ToString());
        connection.Open();
        return connection;
    }

    private async Task<MasterplanHost> ServeAsync()
    {
        var isNew = !Directory.Exists(Data);
        var folder = new DataFolder(Data);
        var hold = folder.Take("serve", Surroundings.Current.Clock);
        var setup = new HostSetup(folder, HostRole.Serves, $"http://unix:{hold.Socket};{Address}")
        {
            Cloud = new(IsRehearsal: true, Task.FromResult(scene.World.Description.AsCloud())),
            Store = StoreSettings.Embedded,
        };
        var host = await MasterplanHost.CreateAsync(setup, Replace, CancellationToken.None);
        if (this == scene.Host)
            _ = scene.Runs.FollowAsync(host.Services.GetRequiredService<IRunEvents>().Subscribe());

        await host.StartAsync(CancellationToken.None);

        // Nobody reads the metrics, which every step would record.
        host.Services.GetRequiredService<MeterProvider>().Dispose();
        if (isNew && _machine == 1)
            await FurnishAsync(host.Services);
        return host;
    }

    private void Replace(IServiceCollection services)
    {
        services.AddSingleton<IArtifactSource>(scene.Internet.Releases);
        services.AddLogging(logging => logging.ClearProviders());
        // Nobody reads the metrics.
        services.Remove(services.Single(service => service.ImplementationType == typeof(HostGauges)));
        services.AddSingleton<IChangeWatcher>(scene.Changes);
        services.AddSingleton(new StandInSecret("simulated-secret"));
        scene.Setup.Plant(services);
    }

    /// <summary>What an admin does on the first server. A later one gets all of it from the bucket.</summary>
    private async Task FurnishAsync(IServiceProvider services)
    {
        await AddUserWorkflowsAsync(services);
        var channel = new NotificationChannel("operator", NotificationChannel.Webhook, Internet.InboxUrl)
        {
            SigningKey = WebNotice.NewSigningKey(),
        };
        services.GetRequiredService<NotificationChannels>().Add(channel);
    }

    private async Task AddUserWorkflowsAsync(IServiceProvider services)
    {
        await UserWorkflows.PublishAsync(services, scene.Setup.Workflows);
        var secrets = SecretReferences.Of(scene.History.Spec);
        var ofWorkflows = UserWorkflows.SecretsOf(scene.Setup.Workflows);
        foreach (var name in secrets.Select(secret => secret.Name).Union(ofWorkflows))
            services.GetRequiredService<ClusterSecrets>().SaveOwn(scene.Name, name, "simulated");
    }
}
