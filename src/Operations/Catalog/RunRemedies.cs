using Masterplan.Activities.Notifications;
using Masterplan.Activities.Records;
using Masterplan.Activities.Reservations;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Operations.Catalog;

/// <summary>The remedies of a suspended run. The run itself may keep an advised operation from starting, and must then end first.</summary>
internal static class RunRemedies
{
    /// <summary>With these options, a command starts no run.</summary>
    private static readonly string[] WithoutRun = ["--unlock", "--fetch"];

    public static string Of(IEnumerable<Incident> incidents, string? cluster) =>
        string.Join(' ', incidents.Select(incident => Of(incident, cluster)).Distinct());

    public static string Of(Incident incident, string? cluster)
    {
        var text = IncidentRemedy.Of(incident, cluster, IsOfApply(incident));
        var blocked =
            from remedy in IncidentRemedy.DataOf(incident, cluster, incident.RootInstanceId, IsOfApply(incident))
            where IsBlocked(remedy, incident.RootWorkflow)
            where text.Contains($"`masterplan {remedy.Commands[0][0]} ", StringComparison.Ordinal)
            select $"`{remedy.Commands[0][0]}`";
        var commands = string.Join(" or ", blocked.Distinct());
        return commands.Length == 0 ? text : $"{text} Cancel this run before you use {commands}.";
    }

    public static IReadOnlyList<Remedy> DataOf(Incident incident, string? cluster, string run)
    {
        var remedies = IncidentRemedy.DataOf(incident, cluster, run, IsOfApply(incident));
        return [.. remedies.Select(remedy => AfterCancel(remedy, incident.RootWorkflow, run))];
    }

    /// <summary>A cancelled run cannot be retried, so the commands after the first one are left out.</summary>
    public static Remedy AfterCancel(Remedy remedy, string? suspended, string run) =>
        IsBlocked(remedy, suspended) ? remedy with { Commands = [["runs", "cancel", run], remedy.Commands[0]] } : remedy;

    private static bool IsOfApply(Incident incident) => ClusterWorkflows.Does(incident.RootWorkflow ?? "", Duties.ApplySpec);

    private static bool IsBlocked(Remedy remedy, string? suspended)
    {
        if (suspended is null || remedy.Commands is not [var command, ..] || command.Any(WithoutRun.Contains))
            return false;
        if (Operation.All.FirstOrDefault(one => one.Command == command[0]) is not { } advised)
            return false;

        var situation = new Situation([ClusterWorkflows.RunOf("", suspended, RunPace.Halted, [])]);
        return !Arbiter.Decide(new Request.Start(advised.Id, advised.Footprint), situation).IsYes;
    }
}
