using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.FirstContact;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Nodes;

[Activity("Masterplan", "Nodes", "Waits until a node has booted, accepts commands and has unpacked its "
    + "binaries. A new machine that never answers takes the port Silent, so that it can be replaced.", DisplayName = "Wait for node")]
[FlowNode(nameof(Answered), Silent, StepVerdict.Done)]
[Needs(Need.Machine)]
public sealed class WaitForNode : NodeActivity, IPreviewed, IGivesVerdict
{
    private const string Silent = "Silent";
    private static readonly StepProperty<bool> TriedProperty = new("ProgramsTried");

    [Input(DisplayName = "Try programs", DefaultValue = false,
        Description = "Tries the programs that Masterplan needs. In a new cluster, the step fails if a vital one does not work.")]
    public Input<bool> TryPrograms { get; set; } = new(false);

    [Output(DisplayName = "Answered", Description = "False if a new machine did not answer before the deadline.")]
    public Output<bool> Answered { get; set; } = default!;

    /// <summary>After the first contact, `node-launch` waits for the same machine, and replaces it.</summary>
    StepVerdict IGivesVerdict.Verdict => new(nameof(Answered), Silent)
    {
        Outputs = [nameof(Answered)],
        ReadBy = [WorkflowIds.FirstMaster],
        IsAskedAgain = true,
    };

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var (entry, hasAnswered) = (await scope.LaunchedAsync(name), false);
        try
        {
            await using var node = await scope.OpenAsync(entry);
            var state = await UnpackingAsync(scope, node);
            hasAnswered = true;
            return await CheckAsync(scope, node, state);
        }
        catch (NodeException exception) when (exception.IsTransient && !hasAnswered)
        {
            if (await IsLostInRestoreAsync(scope, entry))
                return EndSilent(scope.Context, name);

            // A booting machine does not answer yet.
            return Progress.NotYet(Causes.Of(exception), exception.Message);
        }
        catch (NodeException exception) when (exception.IsKeyRefused)
        {
            // At the first boot, Flatcar's sshd can answer before update-ssh-keys has merged the key.
            if ((await scope.Registry.NodeAsync(scope.Cluster, name, scope.CancellationToken)).ConfiguredAt is not null)
                throw;
            return Progress.NotYet(Causes.Of(exception), exception.Message);
        }
    }

    /// <summary>A new machine downloads its binaries itself, unless the mirror asks for a password.</summary>
    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        scope.Context.Set(Answered, true);
        return ListDownloadsAsync(scope, NodeOf(scope));
    }

    /// <summary>For a step that needs a new machine, and has no way to replace a silent one.</summary>
    internal static Task<Progress> WaitForBootAsync(ClusterScope scope, string name) =>
        scope.WorkAsync(() => LookAtBootAsync(scope, name), forecast: () => ListDownloadsAsync(scope, name));

    private static async Task<Progress> LookAtBootAsync(ClusterScope scope, string name)
    {
        try
        {
            await using var node = await scope.OpenAsync(name);
            return await WaitForBinariesAsync(scope, node, await UnpackingAsync(scope, node));
        }
        catch (NodeException booting) when (booting.IsTransient || booting.IsKeyRefused)
        {
            return Progress.NotYet(Causes.Of(booting), booting.Message);
        }
    }

    private static async Task ListDownloadsAsync(ClusterScope scope, string name)
    {
        await using var node = await scope.OpenAsync(name);
        var lacksBinaries = scope.IsAssumed(name)
            ? scope.MirrorLogin() is not null
            : await LacksBinariesAsync(scope, node, await UnpackingAsync(scope, node));
        if (lacksBinaries)
            await DownloadAsync(scope, node);
    }

    /// <summary>A person may delete a silent master while a restore waits for it.</summary>
    private static async Task<bool> IsLostInRestoreAsync(ClusterScope scope, LedgerEntry entry) =>
        (await scope.NodeAsync(entry.Name)).HostKey is not null
        && (await scope.FootprintAsync()).Reach == Reach.Alone
        && await scope.Cloud.Instances.FindAsync(Guid.Parse(entry.ResourceId!), scope.CancellationToken) is null;

    private static async Task<bool> LacksBinariesAsync(ClusterScope scope, INode node, string state) =>
        state == "failed" || (state == "inactive" && !await WasUnpackedAsync(scope, node));

    private async Task<Progress> CheckAsync(ClusterScope scope, INode node, string state)
    {
        // A missing program may be the reason why the binaries are not unpacked.
        if (scope.Context.Get(TryPrograms) && !scope.Context.Get(TriedProperty))
        {
            await ImagePrograms.TryAsync(scope, node);
            scope.Context.Set(TriedProperty, true);
        }

        var binaries = await WaitForBinariesAsync(scope, node, state);
        if (binaries.IsDone)
            scope.Context.Set(Answered, true);
        return binaries;
    }

    private static async Task<Progress> WaitForBinariesAsync(ClusterScope scope, INode node, string state)
    {
        if (await LacksBinariesAsync(scope, node, state))
            state = await DownloadAsync(scope, node);
        if (state is not ("active" or "inactive"))
            return Progress.NotReady(node.Name, $"Node '{node.Name}' answers; its binaries are not unpacked yet ({state})");
        if ((await scope.NodeAsync(node.Name)).ConfiguredAt is null)
            await TemplateTrial.EndAsync(scope, scope.Plan.Node(node.Name));
        return Progress.Done;
    }

    /// <summary>For a mirror that asks for a password, which the first boot did not have, and for a unit that has failed.</summary>
    private static async Task<string> DownloadAsync(ClusterScope scope, INode node)
    {
        foreach (var url in NodeArtifacts.Urls(scope.Plan.Spec, await scope.VersionAsync(node.Name), scope.Plan.Node(node.Name).Role))
            await NodeBinaries.FetchAsync(
                scope, node, await NodeBinaries.ArtifactAsync(scope, url, NodeArtifacts.Path(url)));
        // The unit of a machine that an earlier release launched does not create the folder.
        await node.MustRunAsync(scope.CancellationToken, "mkdir", "-p", NodePaths.CniBinaries);
        await node.MustRunAsync(scope.CancellationToken, "systemctl", "start", NodeArtifacts.UnpackUnit);
        return await UnpackingAsync(scope, node);
    }

    private static async Task<string> UnpackingAsync(ClusterScope scope, INode node) =>
        (await node.RunAsync(new("systemctl", "is-active", NodeArtifacts.UnpackUnit), scope.CancellationToken)).Output.Trim();

    /// <summary>After a reboot, the unit stays inactive because the binaries exist.</summary>
    private static async Task<bool> WasUnpackedAsync(ClusterScope scope, INode node) =>
        (await node.RunAsync(new("test", "-x", NodeArtifacts.Unpacked(scope.Plan.Node(node.Name).Role)), scope.CancellationToken)).Succeeded
            && await UnpackingAsync(scope, node) == "inactive";

    /// <summary>Until some instance has answered, a replacement would fail for the same reason, and delete the evidence.</summary>
    private static async Task KeepFirstAsync(ClusterScope scope, string name)
    {
        var isFirst = await TemplateTrial.IsOpenAsync(scope, scope.Plan.Node(name)) || !await TemplateTrial.HasAnyNodeAnsweredAsync(scope);
        if (!isFirst || await Silence.ObserveAsync(scope, await scope.LaunchedAsync(name)) is not { } silence)
            return;

        var cause = silence.Cause(scope.Plan.Spec, hasAnswered: false);
        throw new SilentInstanceException($"Node '{name}' has never answered, and is kept. {silence.Describe()} {cause} "
            + $"`masterplan ssh {scope.Cluster} {name} --console` opens its console.");
    }

    protected override async Task<Progress> ExpireAsync(ActivityExecutionContext context, string last, TimeSpan deadline, Exception? cause,
        CancellationToken cancellationToken)
    {
        var scope = await EnterAsync(context, cancellationToken);
        var memory = await scope.NodeAsync(NodeOf(scope));
        if (memory.HostKey is not null)
            return await base.ExpireAsync(context, last, deadline, cause, cancellationToken);

        await KeepFirstAsync(scope, memory.Name);
        return EndSilent(context, memory.Name);
    }

    private Progress EndSilent(ActivityExecutionContext context, string name)
    {
        context.Set(Answered, false);
        return Progress.No(new(Silent, $"Node '{name}' has not answered."));
    }
}
