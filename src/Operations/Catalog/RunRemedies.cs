using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Operations.Catalog;

/// <summary>The remedies of a suspended run. The run itself may keep an advised operation from starting, and must then end first.</summary>
internal static class RunRemedies
{
    /// <summary>With these options, a command starts no run.</summary>
    private static readonly string[] WithoutRun = ["--unlock", "--fetch"];

    /// <summary>Many nodes may fail for the same cause, and the advice for the first one shows the way.</summary>
    public static HintedText Of(IEnumerable<Incident> incidents, string? cluster)
    {
        var texts = incidents
            .DistinctBy(incident => (incident.ReadCause().Code, incident.ReadCause().Detail))
            .Select(incident => AdviceOf(incident, cluster, incident.RootInstanceId).Text);
        return HintedText.Join(" ", texts.DistinctBy(text => $"{text}"));
    }

    public static IReadOnlyList<Remedy> DataOf(Incident incident, string? cluster, string run) =>
        [.. AdviceOf(incident, cluster, run).Remedies];

    private static Advice AdviceOf(Incident incident, string? cluster, string run)
    {
        var advice = IncidentRemedy.Of(incident, cluster, run, ClusterWorkflows.FootprintOf(incident.RootWorkflow ?? ""));
        List<Way> ways = [.. advice.Ways.Select(AfterCancel)];
        if (incident.RootWorkflow == WorkflowIds.Selftest)
            ways.Add(new Way.Note("The self-test's cluster still costs money. After the retry, repeat its command for the teardown."));

        return advice with { Ways = ways };

        // A cancelled run cannot be retried, so the commands after the first one are left out.
        Way AfterCancel(Way way)
        {
            if (way is not Way.Run commands || !IsBlocked(commands.Commands[0].Arguments, incident.RootWorkflow))
                return way;

            return commands with { Commands = [IncidentRemedy.CancelOf([incident], run), commands.Commands[0]] };
        }
    }

    private static bool IsBlocked(IReadOnlyList<string> command, string? suspended)
    {
        if (suspended is null || command.Any(WithoutRun.Contains))
            return false;
        if (Operation.All.FirstOrDefault(one => one.Command == command[0]) is not { } advised)
            return false;

        var situation = new Situation([ClusterWorkflows.RunOf("", suspended, RunPace.Halted, [])]);
        return !Arbiter.Decide(new Request.Start(advised.Id, advised.Footprint), situation).IsYes;
    }
}
