using System.Text.RegularExpressions;
using Masterplan.Activities.Lifecycle;
using Masterplan.Activities.Steps;
using Masterplan.Host.Commands;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Scenarios.Simulation;

public sealed partial class RemedyTests
{
    private static readonly string[] OnlyShowing = ["status", "doctor", "logs", "ssh", "support-bundle", "artifacts", "approvals", "notifications"];

    [Fact]
    public void Data_of_each_incident_has_the_commands_of_its_text_and_each_of_them_parses()
    {
        var types = typeof(PlanCluster).Assembly.GetTypes();
        var waits = types.Where(type => type.IsAssignableTo(typeof(DurableActivity)))
            .Select(step => Of(step, typeof(NotInTimeException)));
        var faults = types.Where(type => type.IsAssignableTo(typeof(Exception)))
            .Select(fault => Of(typeof(PlanCluster), fault));
        var root = RootCommandFactory.Create();
        foreach (var incident in waits.Concat(faults))
        {
            var remedies = IncidentRemedy.DataOf(incident, "demo", "abc");
            var commands = remedies.SelectMany(remedy => remedy.Commands).ToList();
            var written = Command().Matches(IncidentRemedy.Of(incident, "demo"))
                .Select(match => match.Groups[1].Value)
                .Where(command => !OnlyShowing.Contains(command.Split(' ')[0]))
                .Where(command => !command.EndsWith("--check", StringComparison.Ordinal));

            var asData = commands.Select(command => string.Join(' ', command));
            written.ShouldBeSubsetOf(asData, $"{incident.ActivityType} {incident.ExceptionType}");
            commands[^1].ShouldBe(["runs", "retry", "abc"]);
            commands.SelectMany(command => root.Parse(command).Errors).ShouldBeEmpty();
        }
    }

    private static Incident Of(Type step, Type fault) =>
        new("", "", "", "", "", "", $"Masterplan.{step.Name}", "", "", fault.FullName!, null, default);

    [GeneratedRegex("`masterplan ([^`]+)`")]
    private static partial Regex Command();
}
