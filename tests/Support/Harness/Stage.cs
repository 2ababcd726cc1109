using System.Runtime.CompilerServices;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Exoscale;
using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Nodes.Client;
using Masterplan.Rehearsal.Processes;

namespace Masterplan.Rehearsals.Harness;

/// <summary>One test's own data folder, key ring and rehearsal; all gone when it is disposed of.
/// The real and the virtual clock each add their own part.</summary>
public sealed partial class Stage : IAsyncDisposable
{
    /// <summary>Two simulated minutes a second: deadlines of half an hour stay longer than a restart of the program on a busy machine.</summary>
    public const string Speed = "120";

    /// <summary>What the test's own environment must not bring into the program.</summary>
    public static readonly string[] Foreign = ["MASTERPLAN_API_KEY", "MASTERPLAN_SERVER", "EXOSCALE_API_KEY", "EXOSCALE_API_SECRET", "EXO_API_KEY", "EXO_API_SECRET", "EXOSCALE_API_ENDPOINT", "MASTERPLAN_DATA"];

    private static readonly string[] Destructive =
        ["teardown", "restore", "recover", "undelete", "rotate", "worker-remove", "worker-replace", "master-remove", "master-replace", "run"];

    private readonly List<Running> processes = [];
    private readonly List<IDisposable> owned = [];
    private string root = Directory.CreateTempSubdirectory("masterplan-rehearsals-").FullName;

    public string Data => Path.Combine(root, "data");

    public string Keys => Path.Combine(root, "keys");

    /// <summary>More environment for the program.</summary>
    public Dictionary<string, string?> Environment { get; } = new(StringComparer.Ordinal) { ["MASTERPLAN_ALLOW_PRIVATE_ADDRESSES"] = "true" };

    /// <summary>Most tests are about what a run does, so the commands that can destroy something get --yes. A test of consent switches this off.</summary>
    public bool SaysYes { get; set; } = true;

    /// <summary>All that was printed so far.</summary>
    public List<string> Printed { get; } = [];

    internal RehearsalDescription Rehearsal => new RehearsalProcess(Data, Clock).Describe() ?? throw new InvalidOperationException("No rehearsal was started yet.");

    public Records Records => new(Data, Keys, Clock, Environment.GetValueOrDefault("MASTERPLAN_POSTGRES"));

    /// <summary>Writes a spec; without add-ons unless they are asked for.</summary>
    public string Spec(int masters = 1, int workers = 1, string more = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }")
    {
        var path = Path.Combine(root, $"spec-{Guid.NewGuid():n}.yaml");
        File.WriteAllText(path, $"masters: {{ count: {masters} }}\nworkers: {{ count: {workers} }}\n{more}\n");
        return path;
    }

    /// <summary>Has the stage dispose of something when its processes are gone.</summary>
    public T Own<T>(T one)
        where T : IDisposable
    {
        owned.Add(one);
        return one;
    }

    /// <summary>Puts the rehearsal's state beside the data folder, as a cloud does not share its client's disk.</summary>
    public void KeepRehearsalElsewhere()
    {
        var elsewhere = Directory.CreateDirectory(Path.Combine(root, "cloud"));
        Directory.CreateSymbolicLink(Path.Combine(Data, "rehearsal"), elsewhere.FullName);
    }

    /// <summary>Leaves nothing but the cloud: as a fresh machine.</summary>
    public void Forget()
    {
        foreach (var entry in new DirectoryInfo(Data).GetFileSystemInfos().Where(entry => entry.LinkTarget is null))
            if (entry is DirectoryInfo folder)
                folder.Delete(recursive: true);
            else
                entry.Delete();
        Directory.Delete(Keys, recursive: true);
    }

    public string Write(string text)
    {
        var path = Path.Combine(root, $"{Guid.NewGuid():n}.yaml");
        File.WriteAllText(path, text);
        return path;
    }

    public Running Start(params IEnumerable<string> arguments) => StartMasterplan([.. arguments, "--data", Data, "--json"], isRemote: false);

    /// <summary>A command that finds its server in the environment.</summary>
    public Running StartWithoutFolder(params IEnumerable<string> arguments) => StartMasterplan([.. arguments, "--json"], isRemote: true);

    /// <summary>A command that works through a server.</summary>
    /// <param name="server">Its address.</param>
    /// <param name="key">The API key; none is set where it is null.</param>
    /// <param name="arguments">The command.</param>
    public Running StartRemote(string server, string? key, IEnumerable<string> arguments) =>
        StartMasterplan([.. arguments, "--server", server, "--json"], isRemote: true, new() { ["MASTERPLAN_API_KEY"] = key });

    /// <summary>Serves the data folder, and lets commands work through it.</summary>
    /// <param name="cancellationToken">Gives up.</param>
    /// <param name="role">Of the API key.</param>
    /// <param name="beside">Who serves already.</param>
    /// <param name="speed">Simulated seconds a second.</param>
    public async Task<Remote> ServeAsync(CancellationToken cancellationToken, string role = "operator", Remote? beside = null, string speed = Speed)
    {
        var key = (await RunAsync("keys", "add", $"test-{role}", "--role", role)).ShouldSucceed().Lines.Last(line => line.Text.Length > 20).Text.Trim();
        if (beside is not null)
            return beside with { Key = key };
        var address = $"http://127.0.0.1:{FreePort()}";
        return new(this, address, key, Own(await ServingHost.StartAsync(this, speed, cancellationToken, address)), speed);
    }

    public async Task<Ended> RunAsync(params IEnumerable<string> arguments)
    {
        using var running = Start(arguments);
        return Note(await running.EndAsync());
    }

    /// <summary>A new API key.</summary>
    public async Task<string> KeyAsync(string role = "operator") => (await RunAsync("keys", "add", "test", "--role", role)).ShouldSucceed().Lines.Last(line => line.Text.Length > 20).Text.Trim();

    /// <summary>A bootstrap of five nodes that a quota stops, which shrinks to four after the cloud was checked.</summary>
    public async Task<Ended> BootstrapIntoQuotaAsync()
    {
        using var running = Start("bootstrap", "demo", "--spec", Spec(1, 4), "--speed", Speed);
        await running.NextAsync(line => line.Event == "Completed" && line["activity"] == "CheckCloud");
        await InjectAsync(FaultNames.Quota);
        return Note(await running.EndAsync()).ShouldExitWith(3);
    }

    /// <summary>What a run changed, in order.</summary>
    public async Task<IReadOnlyList<string>> ChangesAsync(string run) =>
        [.. (await RunAsync("runs", "show", run)).ShouldSucceed().Summary.Json.GetProperty("changes").EnumerateArray().Select(change => change.ToString())];

    /// <summary>The real client with the rehearsal's credentials: someone else at the same cloud.</summary>
    internal ExoscaleApi Cloud() => new(
        new ExoscaleOptions { Zone = "ch-gva-2", ApiKey = Rehearsal.ApiKey, ApiSecret = Rehearsal.ApiSecret, Endpoint = new Uri(Rehearsal.Endpoint), Speed = Rehearsal.Speed },
        Clock, Transport());

    /// <summary>A client on the stage's network.</summary>
    public HttpClient Http(Uri? address = null) => new(Transport()) { BaseAddress = address };

    /// <summary>Waits on the stage's clock until the condition holds.</summary>
    public async Task UntilAsync(Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string text = "")
    {
        var began = Clock.GetTimestamp();
        while (!await condition())
        {
            if (Clock.GetElapsedTime(began) > Guard)
                throw new TimeoutException($"This did not come true within {Guard}: {text}");
            await Task.Delay(Pause, Clock);
        }
    }

    internal async Task<Mutations> MutationsAsync()
    {
        using var http = Http(Rehearsal.BaseAddress);
        return (await http.GetFromJsonAsync<Mutations>("rehearsal/mutations"))!;
    }

    /// <summary>Has the rehearsal inject these faults from now on, and no others.</summary>
    public async Task InjectAsync(params string[] faults)
    {
        using var http = Http(Rehearsal.BaseAddress);
        (await http.PostAsJsonAsync("rehearsal/faults", new { names = faults })).EnsureSuccessStatusCode();
    }

    /// <summary>The door to a node, opened with the cluster's own key.</summary>
    internal async Task<INode> DoorAsync(string name)
    {
        await using var records = Records;
        var address = (await records.Ledger.FindAsync("demo", ResourceKinds.Instance, name))!.Address!;
        var http = Http(Rehearsal.BaseAddress);
        return new RehearsalNode(http, name, address, records.SshPublicKey("demo"), (_, _) => Task.CompletedTask);
    }

    public Ended Note(Ended ended)
    {
        Printed.Add(ended.Output);
        Printed.Add(ended.Errors);
        return ended;
    }

    private string[] WithYes(string[] arguments)
    {
        var mayLose = arguments switch
        {
            ["bootstrap", ..] => arguments.Contains("--spec") || arguments.Contains("--start-empty"),
            [var command, ..] => Destructive.Contains(command),
            _ => false,
        };
        var needsYes = SaysYes && mayLose && !arguments.Contains("--yes") && !arguments.Contains("--dry-run");
        return needsYes ? [.. arguments, "--yes"] : arguments;
    }

    private Running Add(Running running)
    {
        processes.Add(running);
        return running;
    }

    private Dictionary<string, string?> Surroundings(Dictionary<string, string?>? more = null)
    {
        var environment = new Dictionary<string, string?>(Environment.Concat(more ?? []), StringComparer.Ordinal) { ["MASTERPLAN_KEYS"] = Keys, ["DOTNET_TieredPGO"] = "0" };
        foreach (var name in Foreign)
            environment.TryAdd(name, null);
        return environment;
    }
}
