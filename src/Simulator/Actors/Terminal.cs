using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Simulator.Actors;

/// <summary>
/// Where people type commands.
/// They leave with Ctrl-C as soon as a run has started, and the server continues it.
/// </summary>
internal sealed class Terminal(Scene scene, SimulatedHost host)
{
    /// <summary>Raised after a command that has started or steered a run.</summary>
    public event Action<TypedCommand>? Accepted;

    /// <summary>Spaces separate the arguments.</summary>
    public Task<TypedCommand> TypeAsync(string command) => TypeAsync(command.Split(' '));

    public async Task<TypedCommand> TypeAsync(IReadOnlyList<string> arguments, ClusterSpec? spec = null)
    {
        var backup = await NamedBackupAsync(arguments);
        var upgrade = arguments[0] == "rollback" ? (await StatusAsync())?.Upgrade : null;
        var dryRun = await DryRunAsync(arguments);
        var typed = await RunWithAnswerAsync(arguments) with
        {
            NamedBackup = backup,
            NamedVersion = upgrade?.From,
            Spec = spec,
            DryRun = dryRun,
            Plan = dryRun?.Plan,
        };
        if (typed.Run is not null || (typed.ExitCode == 0 && arguments[0] == "approvals"))
            Accepted?.Invoke(typed);
        return typed;
    }

    /// <summary>From another machine, with an API key.</summary>
    public Task<TypedCommand> TypeWithKeyAsync(string command, string key) => RunAsync(command.Split(' '), key);

    /// <summary>A person has started a run in another way, which equals this command.</summary>
    public void Announce(TypedCommand equivalent) => Accepted?.Invoke(equivalent);

    /// <summary>Null if the cluster is unknown.</summary>
    public async Task<ClusterStatus?> StatusAsync()
    {
        var typed = await RunAsync(["status", scene.Name]);
        if (typed.ExitCode != 0)
            return null;
        return JsonSerializer.Deserialize<ClusterStatus>(typed.Output, JsonSerializerOptions.Web);
    }

    public Task<TypedCommand> ApplyAsync(ClusterSpec spec, string file = "changed.yaml") =>
        TypeAsync(["bootstrap", scene.Name, "--spec", Write(spec, file)], spec);

    public string Write(ClusterSpec spec, string file)
    {
        var path = Path.Combine(scene.Folder, file);
        File.WriteAllText(path, SpecWriter.Write(spec));
        return path;
    }

    /// <summary>Null while a run, a starting node or a deletion is changing the cluster.</summary>
    public async Task<TypedCommand?> DryRunAsync(IReadOnlyList<string> arguments)
    {
        var isOperation = Operation.All.Any(operation => operation.Command == arguments[0]);
        var isDeleting = scene.World.Cluster?.Objects.List("namespaces").Any(one => one.IsEnding()) == true;
        var isSteady = !scene.Runs.IsAnyWorking && !isDeleting && scene.World.Nodes().All(IsSteady);
        if (!isOperation || !isSteady || arguments.Contains("--dry-run") || arguments.Contains("--check"))
            return null;

        var typed = await RunAsync([.. arguments.TakeWhile(argument => argument != "--plan"), "--dry-run"]);
        if (typed.ExitCode is not (ExitCodes.Success or ExitCodes.Incomplete))
            return typed;

        var answer = JsonNode.Parse(typed.Output)!;
        var plan = (answer["plan"] ?? answer).Deserialize<RunPreview>(JsonSerializerOptions.Web);
        return typed with { Plan = plan };
    }

    /// <summary>People add --yes only after a command has listed its losses. Events choose the consent of an apply themselves.</summary>
    private async Task<TypedCommand> RunWithAnswerAsync(IReadOnlyList<string> arguments)
    {
        var typed = await RunAsync(arguments);
        var lacksYes = typed.Errors.Contains("Add --yes to accept these losses", StringComparison.Ordinal);
        if (!lacksYes || arguments[0] == "apply")
            return typed;

        var repeated = await RunAsync([.. arguments, "--yes"]);
        return repeated with { Arguments = arguments, Shown = typed.Shown };
    }

    private bool IsSteady(NodeState node)
    {
        if (scene.Injuries.Open.ContainsKey(node.Name))
            return node.Machine.IsBroken || !scene.Injuries.HasFresh;

        return node.IsReady || scene.World.Writable is null;
    }

    /// <summary>The time of the backup that the question before a restore or a recovery names.</summary>
    private async Task<DateTimeOffset?> NamedBackupAsync(IReadOnlyList<string> arguments)
    {
        if (arguments[0] is not ("restore" or "recover"))
            return null;
        var input = RunInput.Of(scene.Name);
        input.Values[RestoreOperation.Backup.Name] = EtcdBackups.Latest;
        try
        {
            var operation = Operation.All.First(one => one.Command == arguments[0]);
            var scope = new OperationScope(host.Services, input, CancellationToken.None);
            var question = string.Join(' ', await operation.LossesAsync(scope));
            var backups = await scope.Get<EtcdBackups>().ListAsync(scene.Name, CancellationToken.None);
            return backups.FirstOrDefault(backup => question.Contains(backup.Id))?.TakenAt;
        }
        catch (Exception refusal) when (refusal is MasterplanException or ExoscaleException)
        {
            // The command is refused for the same reason.
            return null;
        }
    }

    private async Task<TypedCommand> RunAsync(IReadOnlyList<string> arguments, string? key = null)
    {
        var variables = host.Variables();
        if (key is not null)
            (variables["MASTERPLAN_SERVER"], variables["MASTERPLAN_API_KEY"]) = (host.Address, key);

        using var leave = new CancellationTokenSource();
        await using var output = new Screen(leave);
        await using var errors = new StringWriter();
        var own = arguments.TakeWhile(argument => argument != "--").ToList();
        var exitCode = await VirtualProgram.RunAsync(
            scene.NewProcess(),
            new(variables, output, errors),
            () => scene.Setup.Program([.. own, "--json", .. arguments.Skip(own.Count)], leave.Token));
        var shown = string.Join(' ', arguments.Select(WithoutFolder));
        return new(arguments, $"`masterplan {shown}`", output.Run is null ? exitCode : ExitCodes.Success)
        {
            HasConsent = arguments.Contains("--yes") || arguments.Contains("--plan"),
            Run = output.Run, Output = output.ToString(), Errors = errors.ToString(),
        };
    }

    private static string WithoutFolder(string argument) =>
        Path.IsPathRooted(argument) ? Path.GetFileName(argument) : argument;

    private sealed class Screen(CancellationTokenSource leave) : StringWriter
    {
        public string? Run { get; private set; }

        public override void WriteLine(string? value)
        {
            base.WriteLine(value);
            if (Run is not null || value?.StartsWith("""{"event":"run-""", StringComparison.Ordinal) != true)
                return;
            Run = JsonNode.Parse(value)!["run"]!.ToString();
            _ = leave.CancelAsync();
        }
    }
}

internal sealed record TypedCommand(IReadOnlyList<string> Arguments, string Shown, int ExitCode)
{
    /// <summary>The run that it has started or steered.</summary>
    public string? Run { get; init; }

    public bool IsNewRun => Output.Contains("""{"event":"run-started""", StringComparison.Ordinal);

    /// <summary>The person has accepted the losses, at once or after the command has listed them.</summary>
    public bool HasConsent { get; init; }

    /// <summary>The content of its file.</summary>
    public ClusterSpec? Spec { get; init; }

    public string Output { get; init; } = "";

    public string Errors { get; init; } = "";

    /// <summary>Null if the cluster was changing.</summary>
    public TypedCommand? DryRun { get; init; }

    /// <summary>The version to which `status` has offered a rollback.</summary>
    public string? NamedVersion { get; init; }

    public RunPreview? Plan { get; init; }

    /// <summary>The person has accepted to lose what was written after this time.</summary>
    public DateTimeOffset? NamedBackup { get; init; }

    /// <summary>The first sentence of the error.</summary>
    public string Refusal => Story.FirstSentence(Errors.Split("masterplan: ")[^1]);

    public string? ValueOf(string option) =>
        Arguments.SkipWhile(argument => argument != option).ElementAtOrDefault(1);

    public override string ToString() => ExitCode == 0 ? Shown : $"{Shown}, which ends with {ExitCode}";
}
