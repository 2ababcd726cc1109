using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Authoring;

public sealed partial class WorkflowExecutionContext
{
    internal const string TriggerTakenKey = "TriggerTaken";
    private readonly TimeProvider _time;
    private ActivityExecutionContext? _root;

    internal WorkflowExecutionContext(
        IServiceProvider services, WorkflowGraph graph, InstanceRow instance, CancellationToken cancellationToken)
    {
        ServiceProvider = services;
        Graph = graph;
        Instance = instance;
        CancellationToken = cancellationToken;
        _time = services.GetRequiredService<TimeProvider>();
        Checkpoint = new Checkpoint(instance) { StoredParts = StoredParts };
        Inbox = new EventInbox(this);
        Lineage = new Lineage(instance.RootInstanceId, Depth: 0);
    }

    public string Id => Instance.Id;

    public string DefinitionId => Instance.DefinitionId;

    internal IServiceProvider ServiceProvider { get; }

    internal CancellationToken CancellationToken { get; }

    internal DateTimeOffset Now => _time.GetUtcNow();

    internal WorkflowGraph Graph { get; }

    internal InstanceRow Instance { get; }

    internal Dictionary<string, ActivityExecutionContext> Contexts { get; } = [];

    internal SortedDictionary<long, ActivityExecutionContext> Pending { get; } = [];

    /// <summary>The executions with <see cref="ContextState.IsStop"/>.</summary>
    internal HashSet<ActivityExecutionContext> Stops { get; } = [];

    internal List<Bookmark> BookmarkList { get; } = [];

    internal Lineage Lineage { get; set; }

    internal EventInbox Inbox { get; }

    internal HashSet<ActivityExecutionContext> Changed { get; } = [];

    internal Queue<ActivityExecutionContext> Ended { get; } = new();

    internal HashSet<string> StoredParts { get; } = [];

    internal FinishReason FinishReason { get; set; }

    internal Checkpoint Checkpoint { get; set; }

    /// <summary>The outermost run that waits for this one, or this run itself.</summary>
    public string RootInstanceId => Instance.RootInstanceId;

    internal ActivityExecutionContext RootContext => _root ?? throw new InvalidOperationException($"Instance '{Id}' has not been started.");

    internal ActivityExecutionContext AddContext(ActivityExecutionContext? parent, ActivityNode node, ContextState state)
    {
        var context = new ActivityExecutionContext(this, parent, node, state);
        Contexts[state.Id] = context;
        if (state.Status == ActivityStatus.Pending)
            Pending[state.Sequence] = context;
        if (state.IsStop || state.Status == ActivityStatus.Faulted)
            Stops.Add(context);
        if (state.IsDetached && !context.IsCompleted)
            Detached.Add(context);
        if (parent is null)
            _root = context;
        return context;
    }

    internal ActivityExecutionContext Schedule(
        ActivityExecutionContext owner,
        Activity activity,
        ActivityCompletionCallback callback,
        IEnumerable<Variable> variables,
        Dictionary<string, object?>? input)
    {
        var context = AddContext(owner, Graph.NodeOf(activity), new ContextState
        {
            Id = IdentityGenerator.NextId(),
            ParentId = owner.Id,
            NodeId = activity.NodeId,
            Sequence = Instance.NextWork(),
            CompletionCallback = ActivityMethods.NameOf(callback, owner.Activity),
            Input = input,
        });
        context.MarkChanged();
        foreach (var variable in variables)
            Declare(context, variable);
        return context;
    }

    internal void Requeue(ActivityExecutionContext context)
    {
        context.State.Sequence = Instance.NextWork();
        context.MarkAsStop();
        context.State.Retries++;
        context.Exception = null;
        if (context.Activity is not IScope)
            context.State.Properties = null;
        context.SetStatus(ActivityStatus.Pending);
        Pending[context.State.Sequence] = context;
    }

    internal bool IsTrigger(Activity activity) =>
        Instance.TriggerActivityId is { Length: > 0 } id && Graph.FindById(id)?.Activity == activity;

    internal void AddBookmark(Bookmark bookmark)
    {
        BookmarkList.Add(bookmark);
        Checkpoint.NewBookmarks.Add(bookmark);
    }

    internal void RemoveBookmarks(Predicate<Bookmark> predicate)
    {
        foreach (var bookmark in BookmarkList.FindAll(predicate))
        {
            BookmarkList.Remove(bookmark);
            if (!Checkpoint.NewBookmarks.Remove(bookmark))
                Checkpoint.DeletedBookmarks.Add(bookmark.Id);
        }
    }

    internal void AddLogEntry(
        ActivityExecutionContext context, string eventName, string? message = null, string? source = null, object? payload = null)
    {
        if (context.Subject is { } subject)
            payload ??= new Dictionary<string, string> { [ActivityExecutionContext.SubjectKey] = subject };
        else if (context.Round is { } round)
            payload ??= context.NoteRound(round);

        var activity = context.Activity;
        var entry = new JournalEntry(
            IdentityGenerator.NextId(), Id, ++Instance.LogSequence, Now, eventName, message, source, context.Id, context.State.ParentId,
            activity.Id, activity.Type, activity.Version, activity.Name, context.NodeId, payload is null ? null : Values.JsonOf(payload));
        Checkpoint.Journal.Add(entry);
        Checkpoint.Events.Add(RunEvent.Of(Instance, context, entry));
    }

    internal void Seal()
    {
        foreach (var context in Changed)
            if (Contexts.ContainsKey(context.Id))
                Checkpoint.Parts[PartKeys.Context(context.Id)] = RuntimeJson.Serialize(context.State);
        Changed.Clear();
        if (_havePropertiesChanged)
            Checkpoint.Parts[PartKeys.Properties] = RuntimeJson.Serialize(PropertyData);
        _havePropertiesChanged = false;
    }

    internal void BeginCheckpoint() => Checkpoint = new Checkpoint(Instance) { StoredParts = StoredParts };
}
