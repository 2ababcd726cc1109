using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Server.Pages.Manual;
using Masterplan.Server.Pages.Parts;

namespace Masterplan.Server.Pages.Clusters;

/// <summary>Something that needs attention. Findings with the same title are shown together.</summary>
public sealed record Finding(Status Title, string? Cluster, string Detail)
{
    /// <summary>The page on which to act, if that is not the cluster's.</summary>
    public (string Label, string Path)? Link { get; init; }

    /// <summary>The page of the manual that explains it.</summary>
    internal string? Manual { get; init; }

    /// <summary>The detail, with its commands as data.</summary>
    internal HintedText Text { get => field ?? Detail; init; }

    internal IReadOnlyList<Hint> Commands { get; init; } = [];

    internal IReadOnlyList<CommandButton> Actions { get; init; } = [];

    /// <summary>The run that has stopped, if the finding is about one.</summary>
    internal string? Run { get; init; }

    /// <summary>The part of the cluster, if the finding shows a condition.</summary>
    internal string? Part { get; init; }

    /// <summary>The remedies that the detail does not show as buttons already.</summary>
    internal IEnumerable<CommandButton> Buttons
    {
        get
        {
            var shown = Text.Hints.Select(hint => CommandButton.Of([.. hint.Arguments])?.Label);
            var buttons = Commands.Select(command => CommandButton.Of([.. command.Arguments])).OfType<CommandButton>();
            return Actions.Concat(buttons.ExceptBy(shown, button => button.Label));
        }
    }
}

internal static class HealthView
{
    public static Status Of(ClusterStatus cluster)
    {
        var health = cluster.Verdict;
        var tone = health switch
        {
            HealthVerdict.Healthy => Tone.Good,
            HealthVerdict.Changing => Tone.Busy,
            HealthVerdict.Broken or HealthVerdict.Behind or HealthVerdict.Unreachable => Tone.Bad,
            _ => Tone.Warn,
        };
        return new(tone, char.ToUpperInvariant(health[0]) + health[1..]);
    }

    public static Status Of(ClusterNode node, ClusterStatus cluster) => node.State switch
    {
        ClusterNode.Ready => Status.Good(node.State),
        ClusterNode.NotLaunched => Status.Pending(node.State),
        ClusterNode.Unknown or ClusterNode.NotRegistered =>
            cluster.Run is null ? Status.Warn(node.State) : Status.Pending(node.State),
        _ => node.IsReady ? Status.Warn(node.State) : Status.Bad(node.State),
    };

    public static string Readiness(ClusterStatus cluster) => $"{cluster.Nodes.Count(node => node.IsReady)} of {cluster.Nodes.Count}";

    public static IEnumerable<Finding> Findings(ClusterStatus cluster)
    {
        var conditions = cluster.Conditions.Where(condition => condition.IsFinding || condition.IsDue);
        var questions = cluster.Approvals.Select(approval => new Finding(Status.Warn("Approval needed"), cluster.Cluster, approval.Subject)
        {
            Link = ("Review", $"/approvals#approval-{approval.Id}"),
        });
        return conditions.Select(condition => Show(condition, cluster)).Concat(questions);
    }

    private static Finding Show(Condition condition, ClusterStatus cluster)
    {
        var title = condition.IsGrave ? Status.Bad(condition.Title) : Status.Warn(condition.Title);
        var commands = condition.Remedies.SelectMany(remedy => remedy.Commands).Select(words => new Hint(words));
        return new(title, cluster.Cluster, condition.Text)
        {
            Text = condition.Hinted,
            Commands = [.. commands],
            Part = condition.Part,
            Manual = ManualTopics.OfFinding(condition.Key),
            Run = condition.Key == "apply" ? cluster.Apply?.Run : UnfinishedWork.RunOf(condition),
        };
    }
}
