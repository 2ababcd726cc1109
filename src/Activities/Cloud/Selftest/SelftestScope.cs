using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud.Selftest;

/// <summary>One attempt of a self-test's step, with the record that it reads and writes.</summary>
internal sealed class SelftestScope
{
    private readonly SelftestBook _book;

    private SelftestScope(ActivityExecutionContext context, SelftestRecord record, string stage)
    {
        (Context, Record) = (context, record);
        _book = context.GetRequiredService<SelftestBook>();

        var id = $"{context.WorkflowExecutionContext.Id}/{context.Id}";
        Step = record.Steps.Find(step => step.Id == id) ?? new(id, stage, Now);
    }

    public ActivityExecutionContext Context { get; }

    public SelftestRecord Record { get; private set; }

    public StepRecord Step { get; private set; }

    public CancellationToken CancellationToken { get; private init; }

    public string Cluster => Record.Cluster;

    /// <summary>As the self-test began.</summary>
    public ClusterSpec Spec => ClusterSpecReader.Read(Record.Spec, Cluster);

    private DateTimeOffset Now => Context.GetRequiredService<TimeProvider>().GetUtcNow();

    /// <summary>Refuses every cluster but that of the self-test, because its steps delete what they test.</summary>
    public static async Task<SelftestScope> OpenAsync(
        ActivityExecutionContext context, string cluster, string stage, CancellationToken cancellationToken)
    {
        var book = context.GetService<SelftestBook>()
            ?? throw new ConfigurationException("The step", "", "It needs Masterplan's own server.");
        var record = await book.FindAsync(cancellationToken);
        if (record?.Cluster != cluster)
        {
            const string Problem = "It is not the cluster of a self-test. "
                + "Cancel this run, and use `masterplan selftest`.";
            throw new ConfigurationException($"Cluster '{cluster}'", "", Problem);
        }

        if (!Stages.All.Contains(stage))
        {
            var stages = string.Join(", ", Stages.All);
            throw new ConfigurationException("The step", "stage", $"'{stage}' is no stage; use one of {stages}.");
        }

        return new(context, record, stage) { CancellationToken = cancellationToken };
    }

    /// <summary>Throws if the cluster is not built yet, or is gone.</summary>
    public async Task<ClusterScope> OfClusterAsync()
    {
        var plan = await Context.GetRequiredService<ClusterRegistry>().PlanAsync(Cluster, CancellationToken);
        return new(Context, plan, CancellationToken);
    }

    /// <summary>For a look at the cloud before the cluster exists, or after its teardown.</summary>
    public ClusterScope Of(ClusterSpec spec) => new(Context, new ClusterPlan(spec), CancellationToken);

    public async Task ChangeAsync(Func<SelftestRecord, SelftestRecord> change) =>
        Record = await _book.ChangeAsync(Cluster, change, CancellationToken);

    public Task BeginAsync() => Record.Steps.Contains(Step) ? Task.CompletedTask : SaveAsync(Step);

    public Task NoteRunAsync(string run) => SaveAsync(Step with { Run = run });

    public Task NoteAsync(string note) => SaveAsync(Step with { Note = note });

    public Task PassAsync() => SaveAsync(Step with { EndedAt = Now });

    public Task FailAsync(string cause)
    {
        Context.AddExecutionLogEntry("Warning", cause);
        return SaveAsync(Step with { EndedAt = Now, HasFailed = true, Note = cause });
    }

    /// <summary>The step's stage does not apply, so it counts as skipped.</summary>
    public async Task<Progress> OmitAsync(string reason)
    {
        await ChangeAsync(record => record.Without(Step.Stage, reason));
        return Progress.Skipped;
    }

    public bool HasAsked(OpenQuestion question) => Record.Answers.ContainsKey(question.Id);

    public Task AnswerAsync(OpenQuestion question, Answer answer) =>
        ChangeAsync(record => record with { Answers = record.Answers.SetItem(question.Id, answer) });

    private Task SaveAsync(StepRecord step)
    {
        Step = step;
        return ChangeAsync(record => record.With(step));
    }
}
