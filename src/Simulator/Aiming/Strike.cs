using Masterplan.Operations.Approvals;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Aiming;

/// <summary>One pair of the sweep, from the change of the world to its end.</summary>
internal sealed class Strike(Trial trial, Pair pair, NodeState node)
{
    private static readonly TimeSpan Glance = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(60);

    /// <summary>Enough to try a setting and to take it back.</summary>
    private static readonly TimeSpan UntilNodeWorks = TimeSpan.FromMinutes(15);

    private Func<Task>? _undo;
    private bool _hasBegun;
    private bool _isOver;

    public Trial Trial => trial;

    public Scene Scene => trial.Scene;

    public Moment Moment => pair.Moment;

    /// <summary>The node that the run is changing, as it was at the moment.</summary>
    public NodeState Node => node;

    /// <summary>The change of the world lasts until the node works again.</summary>
    public bool AwaitsNode { get; set; }

    /// <summary>The other machines that the change of the world has hit.</summary>
    public List<Guid> Victims { get; } = [];

    /// <summary>Null unless the run is held at an approval.</summary>
    public ApprovalLine? Approval { get; private set; }

    public bool IsActive => _undo is not null;

    private bool IsNodeDown =>
        AwaitsNode && !Scene.World.Nodes().Any(now => now.Id == node.Id && Scene.IsWell(now));

    /// <summary>The next change of the run has pairs of its own, so this one can end there, unless the run reacts to it.</summary>
    public bool Lasts(Moment next, NodeState at)
    {
        if (_isOver)
            return false;
        if (!_hasBegun || !IsActive || IsNodeDown || Victims.Contains(at.Id))
            return true;

        var isSameChange = next with { IsAfter = Moment.IsAfter } == Moment;
        return at.Id == node.Id && (isSameChange || AwaitsNode);
    }

    /// <summary>After a crash, the task never ends.</summary>
    public Task HoldAsync(Strike? previous)
    {
        var hold = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (pair.Crashes)
            trial.DuringCrash(() => BeginAsync(previous));
        else
            trial.Pacer.Interrupt(ContinueAsync);
        return hold.Task;

        async Task ContinueAsync()
        {
            await BeginAsync(previous);
            Scene.Runs.ExpectWork();
            hold.SetResult();
        }
    }

    /// <summary>A run that waits for its answer needs no hold.</summary>
    public async Task BeginAtOnceAsync(Strike? previous, ApprovalLine approval)
    {
        Approval = approval;
        if (pair.Crashes)
        {
            await Scene.Host.KillAsync();
            await Scene.Host.StartAsync();
        }

        await BeginAsync(previous);
    }

    private async Task BeginAsync(Strike? previous)
    {
        if (previous is not null)
            await previous.EndAsync();

        var crash = pair.Crashes ? "the host crashes, and " : "";
        trial.Record(pair.Change.Name, $"On '{node.Name}', {Moment}, {crash}{pair.Change.Text}.");
        _undo = await pair.Change.BeginAsync(this);
        _hasBegun = true;
        EndWhenStalled(Scene.Runs.Steps, Scene.Now);
    }

    private void EndWhenStalled(int steps, DateTimeOffset since) => Scene.Agenda.After(Glance, async () =>
    {
        if (_isOver)
            return;
        if (Scene.Runs.Steps != steps)
            (steps, since) = (Scene.Runs.Steps, Scene.Now);

        var patience = IsNodeDown ? UntilNodeWorks : Stall;
        if (Scene.Now - since < patience)
        {
            EndWhenStalled(steps, since);
            return;
        }

        if (IsNodeDown)
            Scene.Break(Promise.WayBack, $"'{node.Name}' stays out of service after {pair.Change.Text}.");
        await EndAsync();
    });

    private async Task EndAsync()
    {
        if (_undo is not { } undo)
            return;

        _undo = null;
        await undo();
        _isOver = true;
        Scene.Runs.ExpectWork();
    }
}
