using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Runtime.Authoring;

/// <summary>
/// One execution of one activity in a run. Changes are stored with the next checkpoint. If the process dies before it, the activity runs
/// again.
/// </summary>
public sealed partial class ActivityExecutionContext
{
    private const string BreakingKey = "IsBreaking";

    /// <summary>A property with this name appears in the journal of every activity below its owner.</summary>
    internal const string SubjectKey = "ForNode";

    /// <summary>In the journal of every activity in the body of a <see cref="NameLoop"/>: the name of its round.</summary>
    internal const string RoundKey = "ForCluster";

    internal ActivityExecutionContext(
        WorkflowExecutionContext workflow, ActivityExecutionContext? parent, ActivityNode node, ContextState state)
    {
        WorkflowExecutionContext = workflow;
        ParentActivityExecutionContext = parent;
        ActivityNode = node;
        State = state;
        if (!state.IsDetached)
            parent?.Children.Add(this);
        Subject = parent?.GetProperty<string>(SubjectKey) ?? parent?.Subject;
        if (Subject is not null)
            JournalData[SubjectKey] = Subject;
    }

    /// <summary>Survives restarts, so you can derive other ids from it.</summary>
    public string Id => State.Id;

    public DateTimeOffset StartedAt => State.StartedAt ?? WorkflowExecutionContext.Now;

    public WorkflowExecutionContext WorkflowExecutionContext { get; }

    public Activity Activity => ActivityNode.Activity;

    /// <summary>Cancelled when the run is cancelled, a time limit strikes, or the host stops.</summary>
    public CancellationToken CancellationToken => OwnToken ?? WorkflowExecutionContext.CancellationToken;

    /// <summary>Shown in the execution record and in run events.</summary>
    public IDictionary<string, object?> JournalData { get; } = new Dictionary<string, object?>();

    public ActivityExecutionContext? ParentActivityExecutionContext { get; }

    internal string? Subject { get; }

    internal string? Round => field ??= NameLoop.NameFor(this) ?? ParentActivityExecutionContext?.Round;

    /// <summary>It has waited, so it has a stored record, even if its bookmark is gone.</summary>
    internal bool WasResumed { get; set; }

    /// <summary>Replaces the run's token in a clean-up, and below a time limit.</summary>
    internal CancellationToken? OwnToken { get; set; }

    internal string? CaughtFailure { get; set; }

    internal bool IsInCleanUp => FindParent(parent => parent.State.CleanUp == CleanUpPhase.Running) is not null;

    internal ActivityNode ActivityNode { get; }

    internal ActivityDescriptor ActivityDescriptor => ActivityNode.Descriptor;

    internal string NodeId => ActivityNode.NodeId;

    internal string DisplayName => ActivityNode.ShownName;

    internal ContextState State { get; }

    internal ActivityStatus Status => State.Status;

    internal bool IsCompleted => Status is ActivityStatus.Completed or ActivityStatus.Canceled;

    internal DateTimeOffset? CompletedAt { get; set; }

    internal Exception? Exception { get; set; }

    internal object? Result { get; private set; }

    internal HashSet<ActivityExecutionContext> Children { get; } = [];

    /// <summary>A copy, in an order that a restart does not change.</summary>
    internal List<ActivityExecutionContext> OrderedChildren =>
        Children.Count == 0 ? [] : [.. Children.OrderBy(child => child.State.Sequence)];

    internal IEnumerable<Bookmark> Bookmarks => WorkflowExecutionContext.BookmarkList.Where(bookmark => bookmark.ActivityInstanceId == Id);

    /// <summary>The activity that embeds this workflow; null in a run's top workflow.</summary>
    internal ActivityExecutionContext? Host => FindParent(context => context.Activity is WorkflowDefinitionActivity);

    internal ActivityExecutionContext WorkflowContext =>
        FindParent(context => context.Activity is Workflow) ?? WorkflowExecutionContext.RootContext;

    /// <summary>True for the activity that started the run, until it completes. If a loop leads back to it, it waits like any
    /// other.</summary>
    internal bool IsTriggerOfWorkflow =>
        WorkflowExecutionContext.IsTrigger(Activity)
            && !WorkflowExecutionContext.PropertyData.ContainsKey(WorkflowExecutionContext.TriggerTakenKey);

    internal bool HasStop => WorkflowExecutionContext.Stops.Any(Contains);

    internal bool IsBreaking
    {
        get => GetProperty<bool>(BreakingKey);
        set => SetProperty(BreakingKey, value);
    }

    private Outcomes DefaultOutcomes =>
        ActivityNode.Handling is { } handling ? new(handling.Verdict.Success) : Outcomes.Default;

    public T GetRequiredService<T>()
        where T : notnull => WorkflowExecutionContext.ServiceProvider.GetRequiredService<T>();

    public T? GetService<T>() => WorkflowExecutionContext.ServiceProvider.GetService<T>();

    /// <summary>Null unless the owner has <see cref="ICatchesFaults">caught</see> a fault of this execution.</summary>
    public string? GetFailure() => CaughtFailure;

    /// <summary>The default outcome is <c>Done</c>, together with the good one if the step gives a verdict.</summary>
    public ValueTask CompleteActivityAsync(object? result = null)
    {
        if (IsCompleted)
            return ValueTask.CompletedTask;
        Result = result ?? DefaultOutcomes;
        CompletedAt = WorkflowExecutionContext.Now;
        SetStatus(ActivityStatus.Completed);
        WorkflowExecutionContext.Ended.Enqueue(this);
        return ValueTask.CompletedTask;
    }

    public ValueTask CompleteActivityWithOutcomesAsync(params string[] outcomes) => CompleteActivityAsync(new Outcomes(outcomes));

    /// <summary>The run waits at the bookmark without a thread or memory.</summary>
    public void CreateBookmark(CreateBookmarkArgs options)
    {
        var name = options.BookmarkName ?? Activity.Type;
        WorkflowExecutionContext.AddBookmark(new Bookmark
        {
            Id = options.BookmarkId ?? IdentityGenerator.GenerateId(),
            Name = name,
            Hash = Bookmark.HashOf(name, options.Stimulus, options.IncludeActivityInstanceId ? Id : null),
            Payload = options.Stimulus,
            ActivityId = Activity.Id,
            ActivityNodeId = NodeId,
            ActivityInstanceId = Id,
            CreatedAt = WorkflowExecutionContext.Now,
            AutoBurn = options.AutoBurn,
            CallbackMethodName = options.Callback is null ? null : ActivityMethods.NameOf(options.Callback, Activity),
            DueAt = (options.Stimulus as IDueStimulus)?.DueAt,
        });
    }

    /// <summary>Without a callback, the activity completes when the time has come.</summary>
    public void DelayFor(TimeSpan delay, ExecuteActivityDelegate? callback = null) => CreateBookmark(new CreateBookmarkArgs
    {
        Stimulus = new DelayPayload(WorkflowExecutionContext.Now + delay),
        Callback = callback,
        BookmarkName = "Elsa.Delay",
        IncludeActivityInstanceId = true,
    });

    /// <summary>Adds a journal entry, which is stored with the next checkpoint.</summary>
    public void AddExecutionLogEntry(string eventName, string? message = null, string? source = null, object? payload = null) =>
        WorkflowExecutionContext.AddLogEntry(this, eventName, message, source, payload);

    /// <summary>The callback must be a method of this activity. Only the child sees the variables.</summary>
    public ValueTask ScheduleActivityAsync(
        Activity activity, ActivityCompletionCallback completionCallback, IEnumerable<Variable>? variables = null)
    {
        Schedule(activity, completionCallback, variables);
        return ValueTask.CompletedTask;
    }

    /// <summary>Appends a child to the run's queue. Only the child and its descendants see the variables.</summary>
    internal void Schedule(
        Activity activity,
        ActivityCompletionCallback callback,
        IEnumerable<Variable>? variables = null,
        Dictionary<string, object?>? input = null) =>
        WorkflowExecutionContext.Schedule(this, activity, callback, variables ?? [], input);

    /// <summary>Without a child, the activity has nothing left to do.</summary>
    internal async ValueTask ScheduleOrCompleteAsync(Activity? child, ActivityCompletionCallback callback)
    {
        if (child is null)
            await CompleteActivityAsync();
        else
            Schedule(child, callback);
    }

    internal ActivityExecutionContext? FindParent(Func<ActivityExecutionContext, bool> predicate)
    {
        var context = ParentActivityExecutionContext;
        while (context is not null && !predicate(context))
            context = context.ParentActivityExecutionContext;
        return context;
    }

    /// <summary>True for this execution, and for all below it.</summary>
    internal bool Contains(ActivityExecutionContext other) => other == this || other.FindParent(parent => parent == this) is not null;

    internal void Fault(Exception error)
    {
        Exception = error;
        SetStatus(ActivityStatus.Faulted);
    }

    /// <summary>A variable of the wrong type must not keep a run from its clean-up or its path for failure.</summary>
    internal void SetError(string text)
    {
        try
        {
            Set(((IMayFail)Activity).Error, text);
        }
        catch (FormatException wrongType)
        {
            AddExecutionLogEntry("Warning", $"The error of '{DisplayName}' needs a variable of the type String. {wrongType.Message}");
        }
    }

    /// <summary>A target that is not declared has never held an error.</summary>
    internal void ClearError()
    {
        if (((IMayFail)Activity).Error?.Target is not { } target)
            return;

        if (FindBlock(target) is { } block)
            WorkflowExecutionContext.SetBlock(block, null);
        else
            TrySetWorkflowOutput(target.Id, null);
    }

    internal void SetStatus(ActivityStatus status)
    {
        State.Status = status;
        MarkChanged();
    }

    /// <summary>Returns the payload of a journal entry. A step that names another cluster keeps its own.</summary>
    internal Dictionary<string, object?> NoteRound(string round)
    {
        JournalData.TryAdd(RoundKey, round);
        return new() { [RoundKey] = JournalData[RoundKey] };
    }

    internal void MarkChanged() => WorkflowExecutionContext.Changed.Add(this);

    internal ValueTask CompleteUnlessWaitingAsync() =>
        Status == ActivityStatus.Running && Children.Count == 0 && !Bookmarks.Any() ? CompleteActivityAsync() : ValueTask.CompletedTask;
}
