using Masterplan.Activities.Backups.Drills;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Operations.Catalog;

/// <summary>
/// <c>changes</c> counts changing API calls, written files and restarts. <c>waitChainSeconds</c> is the
/// longest chain of waits that the rehearsal imposed, else 0.
/// </summary>
internal sealed record RunSummary(
    string Run,
    string Definition,
    string Cluster,
    string Status,
    int Changes,
    double Seconds,
    double WaitChainSeconds,
    IReadOnlyList<Incident> Incidents)
{
    /// <summary><c>rehearsal</c> or <c>exoscale</c>.</summary>
    public string? Cloud { get; init; }

    /// <summary>After a patch, upgrade or rollback: the cluster's Kubernetes version now.</summary>
    public string? Version { get; init; }

    public WebhookState? Webhook { get; init; }

    public string? Blocked { get; init; }

    public string? Missed { get; init; }

    /// <summary>Why the run is suspended, or has ended without success.</summary>
    public string? Problem { get; init; }

    /// <summary>The first failure that the workflow of a succeeded run has handled.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? HandledFailure { get; init; }

    /// <summary>A scheduled run that found no cluster to work on.</summary>
    public bool IsIdle { get; init; }

    public bool IsTimedOut { get; init; }

    /// <summary>The run was cancelled or has failed, and ends after its clean-up.</summary>
    public bool IsCleaningUp { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Of the cluster's last drill or upgrade trial; null for other runs.</summary>
    public DrillReport? Report { get; init; }

    /// <summary>Null for the data folder's host.</summary>
    [JsonIgnore]
    public Uri? Server { get; init; }

    [JsonIgnore]
    public int ExitCode => Status switch
    {
        "succeeded" => ExitCodes.Success,
        "suspended" when HasFailedPart => ExitCodes.Failed,
        "suspended" => ExitCodes.Suspended,
        "cancelled" => ExitCodes.Cancelled,
        _ when IsTimedOut => ExitCodes.NotInTime,
        _ when Definition == WorkflowIds.DressRehearsal && Report is { Error: null, Findings.Count: > 0 } =>
            ExitCodes.Differs,
        _ => ExitCodes.Failed,
    };

    [JsonIgnore]
    public string WebhookNote => Webhook switch
    {
        null => "",
        WebhookState.Notified => "The webhook was notified.",
        _ => "The webhook has not answered yet. "
            + $"{Hints.Code("serve")}, or the next command that executes runs of this data folder, "
            + "notifies it.",
    };

    /// <summary>An operation of an apply has missed its goal.</summary>
    [JsonIgnore]
    public bool HasFailedPart =>
        ClusterWorkflows.Does(Definition, Duties.ApplySpec)
        && Missed is not null
        && Incidents is [{ ActivityType: "Elsa.ExecuteWorkflow" }];

    [JsonIgnore]
    public bool IsSuccess => Status == "succeeded";

    /// <summary>For a run on several clusters: the one that its open incidents concern.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? FailedCluster { get; init; }

    [JsonIgnore]
    public string SeeWarnings =>
        $"The warnings name what is left. Next: {Line("status", Cluster)}";

    /// <summary>A run for all clusters has no name to put into the operation's hints.</summary>
    private string? OfOperation => Cluster.Length == 0 ? null : Operation.Find(Definition)?.ClosingText(this);

    /// <summary>With an empty path, kubectl would use the user's default cluster. With a missing file, it fails.</summary>
    private string Kubectl => $"kubectl --kubeconfig \"$({Line("kubeconfig", Cluster, "--path")} || echo no-kubeconfig)\" get nodes";

    private string Remedies => RunRemedies.Of(Incidents, FailedCluster ?? Cluster).ToString(LineOf);

    private string RemediesAndNext => $"{Remedies} {IncidentRemedy.Closing(Incidents, Run, LineOf)}";

    private string Alternatives => IncidentRemedy.MaySkip(Incidents) ? "skip the step or cancel the run" : "cancel the run";

    private bool IsPlainRetry =>
        !IncidentRemedy.NeedsCancel(Incidents) && !IncidentRemedy.NeedsLatest(Incidents)
        && IncidentRemedy.WrongInputs(Incidents).Count == 0;

    /// <summary>An apply often runs in a pipeline, whose key may not read a kubeconfig.</summary>
    private string NextCommand => Definition == WorkflowIds.Bootstrap ? Kubectl : Line("status", Cluster);

    [JsonIgnore]
    public string Next => OfOperation ?? Status switch
    {
        "succeeded" when Definition == WorkflowIds.Webhook => "The webhook was notified.",
        "succeeded" when IsIdle =>
            "It checked all clusters, and none needed a run. "
            + $"See its steps with: {Line("runs", "show", Run)}",
        "succeeded" when HandledFailure is not null =>
            $"The run has succeeded after a failure. See what happened with: {Line("runs", "show", Run)}",
        "succeeded" when Cluster.Length == 0 || Operation.Find(Definition) is null =>
            $"See what it did with: {Line("runs", "show", Run)}",
        "succeeded" when Changes == 0 => $"Nothing had to change. Next: {NextCommand}",
        "succeeded" when Version is not null => $"The cluster runs {Version}. Next: {NextCommand}",
        "succeeded" => $"Next: {NextCommand}",
        "suspended" when Blocked is not null => CancelAdvice(Line("runs", "cancel", Run)),
        "suspended" when Incidents.Count == 0 =>
            $"The run is paused. Continue with: {Line("runs", "resume", Run)}",
        "suspended" when IsCleaningUp =>
            $"The run ends after its clean-up, or without it after `{Line("runs", "cancel", "--force", Run)}`. "
            + RemediesAndNext,
        "suspended" when !IsPlainRetry => RemediesAndNext,
        "suspended" =>
            $"{Remedies} You can also {Alternatives}; "
            + $"`{Line("runs", "show", Run)}` has the details. "
            + $"Once the cause is gone: {Line("runs", "retry", Run)}",
        "failed" when Missed is not null =>
            $"{Missed} If it was changed in Studio, open it there, "
            + "choose \"Back to the shipped version\", and repeat the command.",
        "failed" when Problem is not null =>
            $"{Problem} See what happened with: {Line("runs", "show", Run)}",
        "cancelled" =>
            "The run was cancelled, and its locks were released. The same command starts a new run.",
        _ => $"See what happened with: {Line("runs", "show", Run)}",
    };

    public static string CancelAdvice(string command) =>
        $"Cancel the run, which releases its locks and cordons, and start it again: {command}";

    /// <summary>A command to paste, which reaches the same server.</summary>
    public string Line(params IReadOnlyList<string> arguments) => LineOf(new(arguments));

    private string LineOf(Hint hint) => Hints.Line(Server is null ? hint.Arguments : [.. hint.Arguments, "--server", $"{Server}"]);
}
