using Masterplan.Activities.Lifecycle;
using Masterplan.Activities.Notifications;
using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;
using static Masterplan.Operations.Runs.Incidents.Advice;

namespace Masterplan.Operations.Runs.Incidents;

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

    private static Advice OwedHooks => new(
        $"`masterplan {OldRecordsException.CommandFor(Name)}` updates the records, and continues this run.",
        Remedy.Run(Remedy.Always, OldRecordsException.CommandFor(Name)));

    public static string Of(Incident incident, string? cluster, bool isOfApply = false)
    {
        var advice = Find(incident, isOfApply);
        var text = advice.Text;
        if (advice.SkipText is not null && MaySkip(incident))
            text += $" {advice.SkipText}";
        if (incident.IsInCleanUp)
            text += " The step belongs to a clean-up, so a cancel needs --force.";

        return text.Replace(Name, cluster is { Length: > 0 } ? cluster : Name, StringComparison.Ordinal);
    }

    public static bool MaySkip(params IEnumerable<Incident> incidents) => incidents.All(incident => incident.SkipRefusal is null);

    /// <summary>Whether no retry helps, because the advice for each incident begins with a cancel.</summary>
    public static bool NeedsCancel(IEnumerable<Incident> incidents) =>
        incidents.All(incident => Find(incident).EndsRun);

    /// <summary>Whether the way on is a newer version of the workflow, which may not be published yet.</summary>
    public static bool NeedsLatest(IEnumerable<Incident> incidents) => incidents.Any(incident => Find(incident).NeedsCorrection);

    /// <summary>The sentence after the advice, up to the run's id.</summary>
    public static string Closing(params IEnumerable<Incident> incidents) =>
        NeedsCancel(incidents) ? $"To cancel it: ./masterplan {CancelOf(incidents)}" : $"Then: ./masterplan {RetryOf(incidents)}";

    public static string CancelOf(params IEnumerable<Incident> incidents) =>
        incidents.Any(incident => incident.IsInCleanUp) ? "runs cancel --force" : "runs cancel";

    /// <summary>The inputs of the run whose values the failed steps have refused.</summary>
    public static List<string> WrongInputs(IEnumerable<Incident> incidents) =>
        [.. incidents.Select(incident => Find(incident).WrongInput).OfType<string>().Distinct()];

    public static string RetryOf(params IEnumerable<Incident> incidents)
    {
        if (NeedsLatest(incidents))
            return "runs retry --latest";

        var options = WrongInputs(incidents).Select(input => $" --input {input}=VALUE");
        return $"runs retry{string.Concat(options)}";
    }

    /// <summary>The same advice as data. Its last remedy retries the run.</summary>
    public static IReadOnlyList<Remedy> DataOf(Incident incident, string? cluster, string run, bool isOfApply = false) =>
    [
        .. Find(incident, isOfApply).Ways.Append(Remedy.Run(Remedy.Always, Retry))
            .Select(remedy => incident.IsInCleanUp ? WithForce(remedy) : remedy)
            .Select(remedy => remedy.With(Name, cluster is { Length: > 0 } ? cluster : Name).With(Run, run)),
    ];

    /// <summary>The origin of a value only chooses the advice. Incidents with the same origin need not be alike.</summary>
    public static string CauseOf(Incident incident) =>
        ValueOrigin.Parse(incident.Cause) is null ? incident.Cause ?? ReleasedText.ReadCause(incident.Message) : Causes.Other;

    private static Remedy WithForce(Remedy remedy) => remedy with
    {
        Commands = [.. remedy.Commands.Select(command => command is ["runs", "cancel", Run] ? [.. command, "--force"] : command)],
    };

    private static Advice Find(Incident incident, bool isOfApply = false)
    {
        var advice = OfCause(incident);
        var isOfUsersStep = advice.NeedsCorrection || advice == OfFaults[nameof(Activities.Runbooks.RunbookException)];
        if (isOfApply)
            advice = advice.ForApply();
        if (incident.NewerVersion is not { } version || advice.EndsRun)
            return advice;

        var text = $"Version {version} of the workflow is newer than this run's, and an admin can continue the run with it.";
        var retry = Remedy.Run(Remedy.WorkflowIsCorrected, $"{Retry} --latest");
        var latest = new Advice(text, [retry, .. advice.Ways]) { NeedsCorrection = true };
        if (isOfUsersStep)
            return latest;

        return latest with { Text = $"{text} If it does not correct the step: {advice.Text}", SkipText = advice.SkipText };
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
        if (CauseOf(incident) == Causes.NotRegistered)
            return MissingNode;
        if (CauseOf(incident) == Causes.MissedStage)
            return RepeatRotation;
        if (CauseOf(incident) == Causes.KeysNotCopied)
            return KeysNotCopied;
        if (CauseOf(incident) == Causes.EtcdPortBusy)
            return BusyPort;
        if (CauseOf(incident) == Causes.ProgramMissing)
            return MissingProgram;
        if (CauseOf(incident) == Causes.NotDrained)
            return Drain;
        if (CauseOf(incident) == Causes.MasterAway)
            return incident.ActivityType == "Masterplan.DeleteInstance" ? NeededMaster : Members;

        var fault = incident.ExceptionType.Split('.')[^1];
        if (fault == nameof(ConfigurationException) && incident.ActivityType == "Masterplan.CheckSuccessor")
            return Cloud with { Text = "The node is kept. Remove the cause, or cancel this run." };
        if (fault == nameof(OldRecordsException) && incident.ActivityType == "Masterplan.RunDetachedHooks")
            return OwedHooks;
        if (fault == nameof(UnhandledOutcomeException) && incident.ActivityType == "Masterplan.WaitForApproval")
            return NotApproved;
        if (ValueOrigin.Parse(incident.Cause) is { } origin)
            return ValueAdvice.Of(origin, isCalled: incident.InstanceId != incident.RootInstanceId);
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
