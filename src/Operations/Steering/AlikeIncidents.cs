using System.Text.RegularExpressions;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Operations.Steering;

/// <summary>Finds the runs that are suspended for the same cause.</summary>
internal static partial class AlikeIncidents
{
    public static IEnumerable<string> RunsLike(string run, IReadOnlyCollection<Incident> open)
    {
        var causes = open.Where(incident => incident.RootInstanceId == run).Select(KindOf).ToHashSet();
        return open.Where(incident => causes.Contains(KindOf(incident))).Select(incident => incident.RootInstanceId).Distinct();
    }

    private static (string Step, string Cause) KindOf(Incident incident)
    {
        var cause = incident.ReadCause();
        var isExact = cause is Cause.OfNode and not Cause.NodeNotReady
            or Cause.CloudCredentials or Cause.CloudUnavailable or Cause.EtcdFull or Cause.KeysNotCopied
            or Cause.MasterAway or Cause.MissedStage or Cause.NotDrained;
        if (isExact)
            return (incident.ActivityType, cause.Code);

        // For the other causes, only the message has the details. Its names, numbers and logs differ by node.
        var message = incident.Message.Split(ErrorLines.Heading)[0].TrimEnd('.', ' ');
        return (incident.ActivityType, Details().Replace(message, ""));
    }

    [GeneratedRegex("'[^']*'|[0-9]+")]
    private static partial Regex Details();
}
