using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Operations.Runs.Incidents;

/// <summary>What to do before a retry, and the command that continues or ends the run.</summary>
internal static class IncidentRemedy
{
    public static Advice Of(Incident incident, string? cluster, string run, Footprint? root = null)
    {
        var cause = incident.ReadCause();
        var advice = new Adviser(incident, cluster, run, root ?? Footprint.Undeclared).For(cause);
        if (incident.NewerVersion is { } version && !advice.EndsRun)
            advice = WithLatest(advice, version, run, isOfWorkflow: advice.NeedsCorrection || cause is Cause.StepFails);

        List<Way> ways = [.. advice.Ways];
        if (advice.SkipText is not null && MaySkip(incident))
            ways.Add(new Way.Note(advice.SkipText));
        if (incident.IsInCleanUp)
            ways.Add(new Way.Note("The step belongs to a clean-up, so a cancel needs --force."));

        ways.Add(new Way.Run(Remedy.Always, Lead: null, RetryWith([], run)));
        return advice with { Ways = ways };
    }

    public static bool MaySkip(params IEnumerable<Incident> incidents) => incidents.All(incident => incident.SkipRefusal is null);

    /// <summary>Whether no retry helps, because the advice for each incident begins with a cancel.</summary>
    public static bool NeedsCancel(IEnumerable<Incident> incidents) => incidents.All(incident => Of(incident).EndsRun);

    /// <summary>Whether the way on is a newer version of the workflow, which may not be published yet.</summary>
    public static bool NeedsLatest(IEnumerable<Incident> incidents) => incidents.Any(incident => Of(incident).NeedsCorrection);

    /// <summary>The inputs of the run whose values the failed steps have refused.</summary>
    public static List<string> WrongInputs(IEnumerable<Incident> incidents) =>
        [.. incidents.Select(incident => Of(incident).WrongInput).OfType<string>().Distinct()];

    /// <summary>The sentence after the advice. The function gives the line of its command.</summary>
    public static string Closing(IEnumerable<Incident> incidents, string run, Func<Hint, string> lineOf)
    {
        if (NeedsCancel(incidents))
            return $"To cancel it: {lineOf(CancelOf(incidents, run))}";

        var retry = NeedsLatest(incidents) ? RetryLatest(run) : RetryWith(WrongInputs(incidents), run);
        return $"Then: {lineOf(retry)}";
    }

    public static Hint CancelOf(IEnumerable<Incident> incidents, string run) =>
        incidents.Any(incident => incident.IsInCleanUp) ? new("runs", "cancel", run, "--force") : new("runs", "cancel", run);

    public static Hint RetryWith(IEnumerable<string> inputs, string run) =>
        new(["runs", "retry", .. inputs.SelectMany(input => new[] { "--input", $"{input}=VALUE" }), run]);

    private static Hint RetryLatest(string run) => new("runs", "retry", "--latest", run);

    private static Advice Of(Incident incident) => Of(incident, cluster: null, incident.RootInstanceId);

    private static Advice WithLatest(Advice advice, int version, string run, bool isOfWorkflow)
    {
        var newer = new Way.Note($"Version {version} of the workflow is newer than this run's, and an admin can continue the run with it.");
        var retry = new Way.Run(Remedy.WorkflowIsCorrected, Lead: null, RetryLatest(run));
        if (isOfWorkflow)
            return new([newer, retry, .. advice.Ways.Where(way => way is not Way.Note)]) { NeedsCorrection = true };

        var otherwise = new Way.Note("If it does not correct the step:");
        return new([newer, retry, otherwise, .. advice.Ways]) { NeedsCorrection = true, SkipText = advice.SkipText };
    }
}
