using System.Reflection;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Latencies;

namespace Masterplan.Operations.Catalog;

/// <summary>A workflow that people start for a cluster. Its command, route, form and reference are derived from this class.</summary>
internal abstract class Operation
{
    /// <summary>In the order of the help and of a cluster's buttons.</summary>
    public static IReadOnlyList<Operation> All { get; } =
    [
        .. typeof(Operation).Assembly.GetCustomAttributes<OperationAttribute>()
            .Select(declared => (Operation)Activator.CreateInstance(declared.Type)!)
            .OrderBy(operation => operation.Rank)
            .ThenBy(operation => operation.Id, StringComparer.Ordinal),
    ];

    public static IReadOnlyList<string> Ids { get; } = [.. All.Select(operation => operation.Id)];

    /// <summary>The workflow's definition id. The route is <c>POST /workflows/ID</c>.</summary>
    public abstract string Id { get; }

    /// <summary>The name of the command.</summary>
    public abstract string Command { get; }

    /// <summary>The option that selects this operation, if its command has other uses too.</summary>
    public virtual string? Switch => null;

    /// <summary>The help of the command, or of the switch.</summary>
    public abstract string Summary { get; }

    public virtual string SummaryOfForm => Summary;

    /// <summary>The text of the button.</summary>
    public abstract string Label { get; }

    /// <summary>The form is at <c>/clusters/NAME/PAGE</c>.</summary>
    public virtual string Page => Command;

    public virtual int Rank => 100;

    /// <summary>The inputs besides the cluster and the webhook, which every operation has.</summary>
    public virtual IReadOnlyList<OperationInput> Inputs => [];

    /// <summary>Without a cluster, a run serves all of them, as schedules start it.</summary>
    public virtual bool ServesAll => false;

    public virtual bool NeedsSecrets => true;

    public virtual bool NeedsAdmin => false;

    /// <summary>How long a command waits for the checks and the plan, if they can take longer than other requests.</summary>
    public virtual TimeSpan? LongestCheck => null;

    /// <summary>What its runs reserve. The arbiter derives from it which runs may work side by side.</summary>
    public virtual Footprint Footprint => Footprint.Routine;

    /// <summary>Whether it waits in a freeze if a user's schedule starts it.</summary>
    public virtual bool Disrupts => Footprint.Reach is not (Reach.Harmless or Reach.Watching);

    public virtual Consent Consent => Consent.None;

    /// <summary>In a terminal, the command shows the whole plan and asks, even if nothing is lost.</summary>
    public virtual bool AsksWithPlan => false;

    /// <summary>The browser shows these sentences before the start.</summary>
    public virtual IReadOnlyList<string> Effects => [];

    /// <summary>Printed when a working run is cancelled.</summary>
    public virtual string? CancelNotice => null;

    /// <summary>The reason that the list of backups gives for those that this operation took.</summary>
    public virtual string? BackupReason => null;

    /// <summary>Workflows that are no operations, and whose runs prevent a start.</summary>
    public virtual IReadOnlyList<string> AlsoExcludes => [];

    public static Operation? Find(string? id) => All.FirstOrDefault(operation => operation.Id == id);

    public static T Of<T>() where T : Operation => All.OfType<T>().Single();

    /// <summary>The command prints this if it starts without a question.</summary>
    public virtual string? StartNotice(RunInput input) => null;

    /// <summary>Null if an operator may ask for this.</summary>
    public virtual ConfigurationFault? RefusalOfOperator(RunInput input) =>
        NeedsAdmin ? new("", "Only an admin may start it.") : null;

    /// <summary>Refuses bad input before a run exists.</summary>
    public virtual Task CheckAsync(OperationScope scope) => scope.KnownAsync();

    /// <summary>Whether a request may join a run with this input. Inputs that users have added count too.</summary>
    public virtual bool AsksForSame(OperationScope scope, RunInput active)
    {
        var added = scope.Input.Values.Keys
            .Except(Inputs.Select(input => input.Name).Append(RunInput.WebhookName))
            .Where(name => !RunInput.IsConsent(name))
            .Select(name => new OperationInput(name, InputKind.Text, ""));
        return Inputs.Concat(added).All(input => input.Joins(scope.Input.Text(input), active.Text(input)));
    }

    /// <summary>The active runs that are no obstacle, because the admission ends them.</summary>
    public virtual Task<IReadOnlyList<string>> ReplacesAsync(OperationScope scope) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>The last step before a run is stored. It may refuse, or add to the input.</summary>
    public virtual async Task AdmitAsync(OperationScope scope)
    {
        if (scope.Answer is not { } answer)
            return;

        if (answer.HasPlan || answer.AcceptsAll || await MayLoseAsync(scope))
        {
            var plans = scope.Get<IOperationPlans>();
            scope.Input.Consent = await answer.ConsentAsync(() => plans.OutlineAsync(this, scope.Input, scope.CancellationToken));
        }
    }

    /// <summary>False for ordinary work, which starts without a plan. Its steps still ask before an unexpected loss.</summary>
    protected virtual Task<bool> MayLoseAsync(OperationScope scope) => Task.FromResult(Consent != Consent.None);

    /// <summary>The nodes that a run with this input changes, whichever other run is at them.</summary>
    public virtual Task<IReadOnlyList<string>> NodesAsync(OperationScope scope) => Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>The machines that <see cref="LossesAsync"/> speaks of.</summary>
    public virtual Task<IReadOnlyList<string>> LostMachinesAsync(OperationScope scope) => Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>What the request itself gives up. The plan adds what the steps of its workflow destroy.</summary>
    public virtual Task<IReadOnlyList<Loss>> LossesAsync(OperationScope scope) => Task.FromResult<IReadOnlyList<Loss>>([]);

    /// <summary>The Kubernetes version in the run's name, by which runs can be searched.</summary>
    public virtual Task<string> VersionAsync(OperationScope scope) => Task.FromResult("");

    /// <summary>The request in words, for the audit log.</summary>
    public virtual Task<IReadOnlyList<string>> ChangesAsync(OperationScope scope)
    {
        var given = Inputs.Where(input => input.Kind != InputKind.Spec && input.Matters(scope.Input.Text(input)));
        return Task.FromResult<IReadOnlyList<string>>([.. given.Select(input => $"{input.Path}: {scope.Input.Text(input)}")]);
    }

    /// <summary>For its plan. Null if the run keeps the version of Kubernetes.</summary>
    public virtual Task<string?> VersionChangeAsync(OperationScope scope) => Task.FromResult<string?>(null);

    /// <summary>The postcondition is the verdict of a check, so it also applies when another workflow calls this one.</summary>
    public virtual bool IsCheck => false;

    /// <summary>The postconditions of a run. An edited workflow may lack steps.</summary>
    public virtual IReadOnlyList<Goal> GoalsOf(OperationScope scope) => [];

    public virtual void OnEnded(OperationScope scope)
    {
    }

    /// <summary>The last line of the command. Null leaves it to <see cref="RunSummary.Next"/>.</summary>
    public virtual string? ClosingText(RunSummary summary) => null;

    /// <summary>The seconds of the longest chain among the waits that a rehearsal imposed.</summary>
    public virtual async Task<double> WaitChainAsync(OperationScope scope, IReadOnlyList<LatencyLog.Entry> waits) =>
        await scope.FindPlanAsync() is { } plan ? WaitChain.OfBuild(plan, waits) : 0;

    public virtual Task<IReadOnlyList<FormField>> FieldsAsync(OperationScope scope) => OperationForm.FieldsAsync(this, scope);

    /// <summary>Reads a submitted form.</summary>
    public virtual Task<OperationPlan> PlanAsync(OperationScope scope, FormValues form) =>
        Task.FromResult(new OperationPlan(this, OperationForm.Read(this, scope.Cluster, form), Effects));
}

/// <summary>Lists an operation. Searching the program's types instead would slow the start of every command.</summary>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
internal sealed class OperationAttribute(Type type) : Attribute
{
    public Type Type { get; } = type;
}

/// <summary>What a person is asked before the start.</summary>
internal enum Consent
{
    None,

    /// <summary>To accept the plan, if it destroys something or costs money.</summary>
    Plan,

    /// <summary>To accept the losses.</summary>
    Losses,

    /// <summary>To accept the losses by typing the cluster's name.</summary>
    LossesByName,
}
