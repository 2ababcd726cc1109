using System.Text.RegularExpressions;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Steps;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Operations.Steering;

/// <summary>Finds the runs that are suspended for the same cause.</summary>
internal static partial class AlikeIncidents
{
    public static IEnumerable<string> RunsLike(string run, IReadOnlyCollection<Incident> open)
    {
        var causes = open.Where(incident => incident.RootInstanceId == run).Select(Cause).ToHashSet();
        return open.Where(incident => causes.Contains(Cause(incident))).Select(incident => incident.RootInstanceId).Distinct();
    }

    private static (string Step, string Cause) Cause(Incident incident)
    {
        var cause = IncidentRemedy.CauseOf(incident);
        if (cause != Causes.Other)
            return (incident.ActivityType, cause);

        // Users' steps and other programs give only a message. Its names, numbers and logs differ by node.
        var message = incident.Message.Split(ErrorLines.Heading)[0].TrimEnd('.', ' ');
        return (incident.ActivityType, Details().Replace(message, ""));
    }

    [GeneratedRegex("'[^']*'|[0-9]+")]
    private static partial Regex Details();
}
