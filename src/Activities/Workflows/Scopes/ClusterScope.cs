using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>The cluster on which a step works, with the services for it. In a plan, these store nothing.</summary>
public sealed partial class ClusterScope
{
    private readonly ActivityExecutionContext? _context;
    private readonly IServiceProvider? _services;

    internal ClusterScope(
        ActivityExecutionContext context, ClusterPlan plan, CancellationToken cancellationToken) =>
        (_context, Plan, Run, CancellationToken) = (context, plan, CallingRun.Of(context), cancellationToken);

    /// <summary>Checks outside of a workflow have no context.</summary>
    internal ClusterScope(
        ActivityExecutionContext? context, Preview preview, CancellationToken cancellationToken) =>
        (_context, Preview, _services, Plan, Run, CancellationToken) =
            (context, preview, preview.ServicesOfSteps, preview.Plan, "", cancellationToken);

    /// <summary>For work outside of a step. Changes are recorded for the run.</summary>
    internal ClusterScope(
        IServiceProvider services, string run, ClusterPlan plan, CancellationToken cancellationToken) =>
        (_services, Plan, Run, CancellationToken) = (services, plan, run, cancellationToken);

    public ActivityExecutionContext Context =>
        _context ?? throw new InvalidOperationException("This work is no part of a step.");

    internal bool IsInStep => _context is not null;

    /// <summary>False also for a step that goes through all clusters.</summary>
    internal bool IsOfClusterStep => _context?.Activity is NamedClusterActivity;

    /// <summary>Collects the warnings of work that has no journal.</summary>
    internal List<string>? Warnings { get; init; }

    internal bool HasChanged { get; private set; }

    /// <summary>Null in a run.</summary>
    internal Preview? Preview { get; }

    internal ClusterPlan Plan { get; }

    public string Cluster => Plan.Name;

    public string Run { get; private init; }

    /// <summary>Whether the step is in a child workflow that does one phase of its parent's run.</summary>
    internal bool IsInPhase => CallingRun.Of(Context) != Context.WorkflowExecutionContext.Id;

    public string Step => Context.Activity.Id ?? Context.Activity.Type;

    public CancellationToken CancellationToken { get; }

    internal OwnAttempt Own => field ??= new(this);

    internal Tempo Tempo => FindService<Tempo>() ?? new();

    public TimeProvider Clock => Service<TimeProvider>();

    internal IExoscaleApi Cloud
    {
        get
        {
            var cloud = Service<IClouds>().Zone(Plan.Spec.Zone);
            return Preview is null ? cloud : cloud.ReadOnly(request => new ChangeInPlanException($"{request} at Exoscale"));
        }
    }

    internal ResourceLedger Ledger => Service<ResourceLedger>();

    internal ClusterRegistry Registry => Service<ClusterRegistry>();

    internal DisruptionLock DisruptionLock => Service<DisruptionLock>();

    internal ClusterSecrets Secrets => Preview?.Secrets ?? Service<ClusterSecrets>();

    internal IInterlock Interlock => Service<IInterlock>();

    /// <summary>Identifies this execution of the step, among all runs.</summary>
    internal string Execution => $"{Context.WorkflowExecutionContext.Id}/{Context.Id}";

    internal IDbContextFactory<ClusterDatabase> Databases => Service<IDbContextFactory<ClusterDatabase>>();

    /// <summary>
    /// For a reading with its own deadline. It sees the cluster as it is, also in a preview.
    /// </summary>
    internal ClusterScope Until(CancellationToken deadline) =>
        new(Service<IServiceProvider>(), Run, Plan, deadline) { IsReading = true };

    /// <summary>For work that a step does on behalf of a calling run, which owns the resulting reservations.</summary>
    internal ClusterScope OnBehalfOf(string run) => run == Run ? this : new(Context, Plan, CancellationToken) { Run = run };

    internal bool IsReading { get; private init; }

    internal T Service<T>() where T : notnull =>
        _services is null ? Context.GetRequiredService<T>() : _services.GetRequiredService<T>();

    internal T? FindService<T>() where T : class =>
        _services is null ? Context.GetService<T>() : _services.GetService<T>();

    internal void Warn(string warning)
    {
        if (Warnings is not null)
            Warnings.Add(warning);
        else if (Preview is null)
            Context.AddExecutionLogEntry("Warning", warning);
        else
            Preview.Warnings.Enqueue(warning);
    }

    /// <summary>A difference from the spec that the run leaves as it is.</summary>
    internal void ReportDrift(string drift)
    {
        if (Preview is null)
            Warn(drift);
        else
            Preview.Drift.Enqueue(drift);
    }
}

internal interface IClouds
{
    bool IsRehearsal { get; }

    IExoscaleApi Zone(string zone);
}
