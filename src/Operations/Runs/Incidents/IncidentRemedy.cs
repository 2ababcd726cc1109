using Masterplan.Activities.Lifecycle;
using Masterplan.Activities.Notifications;
using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;
using static Masterplan.Host.Clusters.Incidents.Advice;

namespace Masterplan.Host.Clusters.Incidents;

/// <summary>
/// What to do before a retry.
/// It follows from the types of the fault and the step, so stored incidents have one too.
/// </summary>
internal static class IncidentRemedy
{
    private static readonly ILookup<string, string> Folders = typeof(PlanCluster).Assembly.GetExportedTypes()
        .ToLookup(
            type => type.Name,
            type => type.Namespace?.Split('.').ElementAtOrDefault(2) ?? "",
            StringComparer.Ordinal);

    public static string Of(Incident incident, string? cluster) =>
        Find(incident).Text.Replace(
            Name, cluster is { Length: > 0 } ? cluster : Name, StringComparison.Ordinal);

    public static string Of(IEnumerable<Incident> incidents, string? cluster) =>
        string.Join(' ', incidents.Select(incident => Of(incident, cluster)).Distinct());

    /// <summary>Whether no retry helps, because the advice for each incident begins with a cancel.</summary>
    public static bool NeedsCancel(IEnumerable<Incident> incidents) =>
        incidents.All(incident => Find(incident).EndsRun);

    /// <summary>Whether the way on is a newer version of the workflow, which may not be published yet.</summary>
    public static bool NeedsLatest(IEnumerable<Incident> incidents) => incidents.Any(incident => Find(incident).NeedsCorrection);

    /// <summary>The sentence after the advice, up to the run's id.</summary>
    public static string Closing(params IEnumerable<Incident> incidents) =>
        NeedsCancel(incidents) ? "To cancel it: ./masterplan runs cancel" : $"Then: ./masterplan {RetryOf(incidents)}";

    public static string RetryOf(params IEnumerable<Incident> incidents) => NeedsLatest(incidents) ? "runs retry --latest" : "runs retry";

    /// <summary>The same advice as data. Its last remedy retries the run.</summary>
    public static IReadOnlyList<Remedy> DataOf(Incident incident, string? cluster, string run) =>
    [
        .. Find(incident).Ways.Append(Remedy.Run(Remedy.Always, Retry))
            .Select(remedy => remedy.With(Name, cluster is { Length: > 0 } ? cluster : Name).With(Run, run)),
    ];

    public static string CauseOf(Incident incident) =>
        incident.Cause ?? ReleasedText.ReadCause(incident.Message);

    private static Advice Find(Incident incident)
    {
        var advice = OfCause(incident);
        if (incident.NewerVersion is not { } version || advice.EndsRun)
            return advice;

        var text = $"Version {version} of the workflow is newer than this run's, and an admin can continue the run with it.";
        var isOfUsersStep = advice.NeedsCorrection || advice == OfFaults[nameof(Activities.Runbooks.RunbookException)];
        var rest = isOfUsersStep ? "" : $" If it does not correct the step: {advice.Text}";
        return new(text + rest, [Remedy.Run(Remedy.WorkflowIsCorrected, $"{Retry} --latest"), .. advice.Ways]) { NeedsCorrection = true };
    }

    /// <summary>A known cause needs no list of guesses.</summary>
    private static Advice OfCause(Incident incident)
    {
        var advice = OfKind(incident);
        var isFull = CauseOf(incident) == Causes.EtcdFull;
        return isFull
            ? new(
                $"Return etcd's unused space with `masterplan compact {Name}`.",
                [.. advice.Ways.Union([Compact])])
            : advice;
    }

    private static Advice OfKind(Incident incident)
    {
        if (CauseOf(incident) == Causes.NotLaunched)
            return MissingMachine;
        if (CauseOf(incident) == Causes.MissedStage)
            return RepeatRotation;
        if (CauseOf(incident) == Causes.NotDrained)
            return Drain;
        if (CauseOf(incident) == Causes.MasterAway)
            return incident.ActivityType == "Masterplan.DeleteInstance" ? NeededMaster : Members;

        var fault = incident.ExceptionType.Split('.')[^1];
        if (fault == nameof(ConfigurationException) && incident.ActivityType == "Masterplan.CheckSuccessor")
            return Cloud with { Text = "The node is kept. Remove the cause, or cancel this run." };
        if (fault == nameof(UnhandledOutcomeException) && incident.ActivityType == "Masterplan.WaitForApproval")
            return NotApproved;
        if (OfFaults.TryGetValue(fault, out var remedy))
            return remedy;
        var step = incident.ActivityType.Split('.')[^1];
        if (incident.ActivityType == "Elsa.Fault")
            return OnPurpose;
        if (fault == nameof(NotInTimeException))
            remedy = OfWaits.GetValueOrDefault(step)
                ?? OfFolders.GetValueOrDefault(Folders[step].FirstOrDefault() ?? "");
        return remedy ?? $"Check the inputs of '{incident.DisplayName}' in Studio, and the host's log.";
    }
}
