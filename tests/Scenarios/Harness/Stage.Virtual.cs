using Masterplan.Rehearsal;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Nodes;
using Masterplan.Rehearsal.Processes;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator;
using Microsoft.AspNetCore.Http;
using Microsoft.Data.Sqlite;

namespace Masterplan.Rehearsals.Harness;

/// <summary>The stage on a virtual clock of its own, with a network in memory. Each command is a virtual process.</summary>
public sealed partial class Stage
{
    /// <summary>A kill at a random instant comes within this time.</summary>
    public static readonly TimeSpan KillWindow = TimeSpan.FromSeconds(15);

    /// <summary>No wait of a test lasts longer on the virtual clock.</summary>
    public static readonly TimeSpan Guard = TimeSpan.FromHours(6);

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <summary>A Monday. Every test meets the same schedules and windows.</summary>
    private static readonly DateTimeOffset Beginning = new(2031, 3, 3, 12, 0, 0, TimeSpan.Zero);

    private readonly VirtualClock _clock = new(Beginning);
    private readonly MemoryNetwork _network = new();
    private readonly VirtualProcess _test;
    private readonly Kubectl _kubectl;
    private Task<RunningRehearsal>? _rehearsal;
    private string? _kubeconfig;
    private int _lastSeed;
    private int _lastPort = 20_000;

    public Stage()
    {
        _test = NewProcess();
        _kubectl = new(_clock, _test, Path.Combine(root, "kubectl"));
    }

    public TimeProvider Clock => _clock;

    internal MemoryNetwork Network => _network;

    public int FreePort() => ++_lastPort;

    /// <summary>Skips a time, as a machine that is suspended does.</summary>
    public void Pass(TimeSpan time) => _clock.Sleep(time);

    /// <summary>Serves on the stage's network. Returns the address.</summary>
    public string Listen(RequestDelegate handler, int? port = null) =>
        $"http://{Own(_network.Listen($"127.0.0.1:{port ?? FreePort()}", handler)).Address}";

    /// <summary>Delays the next such request, and returns when it was sent. The inner task ends when it arrives.</summary>
    public Task<Task> DelayNextAsync(HttpMethod method, string path, TimeSpan delay)
    {
        var sent = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);
        _network.InTransit = request =>
        {
            if (sent.Task.IsCompleted || request.Method != method || request.RequestUri!.AbsolutePath != path)
                return Task.CompletedTask;

            var arrival = Task.Delay(delay, _clock);
            sent.SetResult(arrival);
            return arrival;
        };
        return sent.Task.WaitAsync(Guard, _clock);
    }

    /// <summary>From now on, answers the chosen requests with 500.</summary>
    public void FailRequests(Func<HttpRequestMessage, bool> isChosen) =>
        _network.InTransit = request => isChosen(request) ? Task.FromException(new IOException()) : Task.CompletedTask;

    /// <summary>A new small cluster called demo.</summary>
    public Task BootstrapAsync(int masters = 1, int workers = 1) => BootstrapAsync(Spec(masters, workers));

    /// <summary>The cluster lacks its first backup, so that a test knows all backups that exist.</summary>
    public async Task BootstrapAsync(string specFile)
    {
        await BootstrapWithBackupAsync(specFile);
        ForgetBackups();
    }

    /// <summary>An unused stage gets a copy of a prepared cluster, so the spec must need no listener.</summary>
    public async Task BootstrapWithBackupAsync(string specFile)
    {
        if (Directory.Exists(Data) || Directory.Exists(Keys))
        {
            await BuildAsync(specFile);
            return;
        }

        PreparedCluster prepared;
        using (_clock.Hold())
            prepared = await PreparedClusters.FindAsync(File.ReadAllText(specFile), PrepareAsync);
        prepared.CopyTo(root);
        _clock.Sleep(prepared.Age);
        _lastSeed = Math.Max(_lastSeed, prepared.LastSeed);
        await StartRehearsalAsync();

        async Task<PreparedCluster> PrepareAsync(string folder)
        {
            await using var stage = new Stage();
            await stage.BuildAsync(specFile);
            await stage.StopRehearsalAsync();
            ScratchFolder.Copy(stage.root, folder);
            return new(folder, stage.Clock.GetUtcNow() - Beginning, stage._lastSeed);
        }
    }

    /// <summary>A command as a person types it, without --json.</summary>
    public Task<Ended> RunPlainAsync(params string[] arguments) => PipeAsync("", arguments);

    /// <summary>A command without --json that reads its standard input.</summary>
    public async Task<Ended> PipeAsync(string input, params string[] arguments)
    {
        using var running = StartMasterplan(arguments, isRemote: false, new() { ["MASTERPLAN_DATA"] = Data }, input);
        return Note(await running.EndAsync());
    }

    /// <summary>As <see cref="PipeAsync"/>, with the errors between the lines of the output.</summary>
    public async Task<Ended> TypeAsync(string input, string[] arguments)
    {
        using var running = Type(input, arguments);
        return Note(await running.EndAsync());
    }

    public Running Type(string input, string[] arguments) =>
        StartMasterplan(arguments, isRemote: false, new() { ["MASTERPLAN_DATA"] = Data }, input, mergesErrors: true);

    public async Task<Ended> KubectlAsync(params IEnumerable<string> arguments)
    {
        var path = _kubeconfig ?? (await RunAsync("kubeconfig", "demo", "--path")).ShouldSucceed().Output.Trim();
        _kubeconfig = path;
        return Note(await _kubectl.RunAsync(path, [.. arguments]));
    }

    public async Task KubectlOfAsync(string cluster, string command)
    {
        var path = (await RunAsync("kubeconfig", cluster, "--path")).ShouldSucceed().Output.Trim();
        (await _kubectl.RunAsync(path, command.Split(' '))).ShouldSucceed();
    }

    /// <summary>Collects the addresses with this text that are asked from now on.</summary>
    public List<string> NoteRequests(string text)
    {
        var asked = new List<string>();
        _network.InTransit = request =>
        {
            if ($"{request.RequestUri}".Contains(text))
                asked.Add($"{request.RequestUri}");
            return Task.CompletedTask;
        };
        return asked;
    }

    /// <summary>Awaits a request over a real socket. Meanwhile the clock moves in small steps, never faster than the real one.</summary>
    public async Task<T> OverSocketAsync<T>(Func<Task<T>> ask)
    {
        var step = TimeSpan.FromMilliseconds(4);
        var answer = _test.RunAsync(ask);
        while (true)
        {
            using (_clock.Hold())
            {
                Task tick = answer.WaitAsync(step, TimeProvider.System);
                await tick.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
            }

            if (answer.IsCompleted)
                return await answer;
            await Task.Delay(step, _clock);
        }
    }

    internal async Task<List<SimulatedMachine>> MachinesAsync() =>
        [.. new SimulatedWorld(await StartRehearsalAsync()).Nodes().Select(node => node.Machine)];

    internal async Task<SimulatedMachine> MachineAsync(string node) => (await MachinesAsync()).Single(machine => machine.Name == node);

    internal async Task<ApiCluster> ApiClusterAsync()
    {
        var world = new SimulatedWorld(await StartRehearsalAsync());
        await UntilAsync(() => Task.FromResult(world.Nodes().Count > 0 && world.Cluster is not null));
        return world.Cluster!;
    }

    public async Task ChangeAddressAsync(string node)
    {
        var machine = await MachineAsync(node);
        var world = new SimulatedWorld(await StartRehearsalAsync());
        await _test.RunAsync(() => world.ChangeAddressAsync(machine.Id));
        await Task.Delay(TimeSpan.FromMinutes(1), Clock);
    }

    /// <summary>The cloud still calls the machine running.</summary>
    public async Task HangAsync(string node) => await (await MachineAsync(node)).Hang();

    public async Task ReportStateAsync(string node, string state) =>
        new SimulatedWorld(await StartRehearsalAsync()).Report((await MachineAsync(node)).Id, state);

    /// <summary>The next command starts it again, from the state in its folder.</summary>
    public Task KillRehearsalAsync() => StopRehearsalAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (var running in processes)
            await running.KillAsync();
        await StopRehearsalAsync();
        using (_clock.Hold())
            await _kubectl.DisposeAsync();
        owned.ForEach(one => one.Dispose());
        _clock.Dispose();
        Directory.Delete(root, recursive: true);
    }

    /// <summary>The virtual clock has no speed, and a command that asks for one would restart the rehearsal.</summary>
    private static string[] WithoutSpeed(string[] arguments) =>
        Array.IndexOf(arguments, "--speed") is >= 0 and var option ? [.. arguments[..option], .. arguments[(option + 2)..]] : arguments;

    private VirtualProcess NewProcess() => new(_clock, _network, ++_lastSeed);

    private MemoryHandler Transport() => new(_test);

    /// <summary>Deletes them in the database and in the simulated buckets.</summary>
    public void ForgetBackups()
    {
        ChangeDatabase("DELETE FROM Backups WHERE Cluster = 'demo'; DELETE FROM Secrets WHERE Name LIKE 'clusters/demo/backups/%'");

        var buckets = new DirectoryInfo(Path.Combine(Data, "rehearsal", "buckets"));
        var files = buckets.Exists ? buckets.GetFiles("*", SearchOption.AllDirectories) : [];
        foreach (var file in files.Where(file => Uri.UnescapeDataString(file.FullName).Contains("clusters/demo/backups/")))
            file.Delete();
    }

    public void ChangeDatabase(string statements)
    {
        using var database = new SqliteConnection($"Data Source={Path.Combine(Data, "masterplan.db")};Pooling=False");
        database.Open();
        using var command = database.CreateCommand();
        command.CommandText = statements;
        command.ExecuteNonQuery();
    }

    private async Task BuildAsync(string specFile) =>
        (await RunAsync("bootstrap", "demo", "--spec", specFile)).ShouldSucceed();

    private Task<RunningRehearsal> StartRehearsalAsync()
    {
        var before = _rehearsal is null ? new RehearsalProcess(Data, Clock).Describe() : null;
        return _rehearsal ??= RunningRehearsal.StartAsync(NewProcess(), new() { DataFolder = Data, Faults = before?.Faults ?? [], Seed = before?.Seed ?? 1 });
    }

    private async Task StopRehearsalAsync()
    {
        if (_rehearsal is not null)
            await (await _rehearsal).DisposeAsync();
        _rehearsal = null;
    }

    private Running StartMasterplan(
        string[] arguments, bool isRemote, Dictionary<string, string?>? more = null,
        string input = "", bool mergesErrors = false)
    {
        if (arguments is ["rehearsal", "stop", ..])
            throw new InvalidOperationException("It would stop this process: write the test in tests/System/Rehearsals.");
        _kubeconfig = null;
        var begun = isRemote ? Task.CompletedTask : StartRehearsalAsync();
        var words = WithYes(isRemote ? arguments : WithoutSpeed(arguments));
        return Add(new VirtualCommand(NewProcess(), _clock, words, Surroundings(more), input, begun, mergesErrors));
    }
}
