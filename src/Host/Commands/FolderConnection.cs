using System.Net.Sockets;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Composition;

namespace Masterplan.Host.Commands;

/// <summary>Connects to the process that works on a data folder. If none does, this process becomes the host while its command
/// runs.</summary>
internal sealed class FolderConnection(
    DataFolder folder, HostRole role, string command, Func<CancellationToken, Task<CloudLink?>> findCloud) : DelegatingHandler
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>A process that has just taken the folder answers by then.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly TaskCompletionSource _begin = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private FolderHold? _hold;
    private MasterplanHost? _own;

    public bool IsHost => _own is not null;

    public bool OutlivesInterrupt { get; init; }

    /// <summary>Without the key ring, users can still cancel runs and delete clusters.</summary>
    private bool EndsSomething => command.Split(' ') is ["teardown", ..] or ["runs", "cancel", ..];

    /// <summary>Connects, or becomes the host.</summary>
    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        if (VirtualProcess.Running is { } process)
        {
            var memory = new MemoryHandler(process) { Connect = token => ReachAsync(FindAsync, token) };
            InnerHandler = memory;
            await memory.Connect(cancellationToken);
            return;

            Task<MemoryListener?> FindAsync(string path, CancellationToken _) => Task.FromResult(process.Network.Find(path));
        }

        InnerHandler = new SocketsHttpHandler { ConnectCallback = (_, token) => ConnectAsync(token) };
        await (await ConnectAsync(cancellationToken)).DisposeAsync();
    }

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        _own?.Own is { } own ? own.SendAsync(request, cancellationToken) : base.SendAsync(request, cancellationToken);

    private async ValueTask<Stream> ConnectAsync(CancellationToken cancellationToken) =>
        await ReachAsync(TryConnectAsync, cancellationToken) ?? Stream.Null;

    /// <summary>Null if this process answers without a socket.</summary>
    private async ValueTask<T?> ReachAsync<T>(Func<string, CancellationToken, Task<T?>> tryConnect, CancellationToken cancellationToken)
        where T : class
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            var began = Surroundings.Current.Clock.GetTimestamp();
            while (true)
            {
                if (_own?.Own is not null)
                    return null;
                if ((_hold?.Socket ?? folder.Holder?.Socket) is { } path && await tryConnect(path, cancellationToken) is { } host)
                    return host;
                if (_own is null && await TryHostAsync(cancellationToken))
                    continue;
                if (Surroundings.Current.Clock.GetElapsedTime(began) > Patience)
                    throw folder.InUse();
                await Task.Delay(Pause, Surroundings.Current.Clock, cancellationToken);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Lets the host execute runs. Before that, the command finds the run that an earlier process left.</summary>
    public void Begin() => _begin.TrySetResult();

    /// <summary>Waits for runs that no command follows, because their process was killed.</summary>
    public async Task FinishAsync(CancellationToken cancellationToken)
    {
        if (_own is null || role != HostRole.Works)
            return;
        var (instances, runtime, followed) = (_own.Services.GetRequiredService<IWorkflowInstances>(),
            _own.Services.GetRequiredService<IWorkflowRuntime>(), _own.Services.GetRequiredService<FollowedRuns>());
        var waited = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            await _own.Services.GetRequiredService<HookEnds>().WaitForHandOversAsync(cancellationToken);
            var underWay = await instances.ListAsync(new()
            {
                DefinitionIds =
                    [.. Operation.Ids, WorkflowIds.Selftest, WorkflowIds.SelftestTeardown, RunDetachedHooks.Workflow],
                Status = WorkflowStatus.Running, IsPaused = false, RootsOnly = true,
            }, cancellationToken);
            if (underWay.Items.FirstOrDefault(run => !followed.Contains(run.Id) && !waited.Contains(run.Id)) is not { } left)
                return;
            waited.Add(left.Id);
            // A soak lasts for days, and needs no host meanwhile.
            var active = _own.Services.GetRequiredService<ActiveRuns>();
            if (active.IsSoaking(left) || (await active.SoakingAppliesAsync(null, cancellationToken)).Exists(run => run.Id == left.Id))
                continue;
            if (RunLine.StatusOf(left,
                (await instances.IncidentsAsync(left.Id, cancellationToken: cancellationToken)).Count) == RunLine.Suspended)
                continue;
            await Console.Error.WriteLineAsync($"masterplan: run {left.Id} ({left.Name}) "
                + "is under way as well, and no other command follows it. This command stays until it ends; Ctrl-C interrupts it.",
                CancellationToken.None);
            await runtime.WaitAsync(left.Id, cancellationToken);
        }
    }

    public async ValueTask CloseAsync()
    {
        if (_own is not null)
            await _own.DisposeAsync();
        _hold?.Dispose();
        _turn.Dispose();
    }

    private static async Task<Stream?> TryConnectAsync(string path, CancellationToken cancellationToken)
    {
        var connection = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await connection.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            return new NetworkStream(connection, ownsSocket: true);
        }
        catch (SocketException)
        {
            connection.Dispose();
            return null;
        }
    }

    private async Task<bool> TryHostAsync(CancellationToken cancellationToken)
    {
        var isHeld = role != HostRole.Answers;
        if (folder.TryTake(command, Surroundings.Current.Clock, onlyReads: !isHeld) is not { } taken)
            return false;
        // Other commands may take the folder while this one only reads.
        var workMark = folder.WorkMark;
        if (!isHeld)
            taken.Dispose();
        try
        {
            var cloud = await findCloud(cancellationToken);
            var setup = new HostSetup(folder, role, $"http://unix:{taken.Socket}")
            {
                Cloud = cloud, Begin = _begin.Task, NeedsKeyRing = role == HostRole.Works && !EndsSomething,
                FirstWorkflow = command.Split(' ') is ["bootstrap", ..] ? WorkflowIds.Bootstrap : null,
                OutlivesInterrupt = OutlivesInterrupt,
                WorkMark = workMark,
            };
            _own = await MasterplanHost.CreateAsync(setup, cancellationToken);
            await _own.StartAsync(cancellationToken);
            if (isHeld && command.Split(' ') is ["apply", ..] && VirtualProcess.Running is null)
                _ = Task.Run(() => Warmup.RunQueriesAsync(_own.Services, cancellationToken), cancellationToken);
            if (isHeld)
                File.SetUnixFileMode(taken.Socket, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            _hold = isHeld ? taken : null;
            return true;
        }
        catch
        {
            if (isHeld)
                taken.Dispose();
            throw;
        }
    }
}
