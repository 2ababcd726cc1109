using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Host.Commands;

internal static class RunDetailText
{
    private const string Indent = "            ";

    public static void Write(RunDetail detail, bool listsSkipped)
    {
        WriteOrigin(detail);
        WriteSteps(detail, listsSkipped);
        foreach (var wait in detail.Queued)
            Console.WriteLine(wait);

        foreach (var operation in detail.Operations)
            Write(operation);

        Console.WriteLine(Plural.Of(detail.Changes.Count, "change"));
        foreach (var change in detail.Changes)
            Console.WriteLine(Printable.Line($"  {change}"));

        WriteResult(detail);
    }

    private static void WriteOrigin(RunDetail detail)
    {
        var run = detail.Run;
        var workflow = run.Workflow ?? run.Definition;
        var subject = run.Cluster is null ? workflow : $"{workflow} of '{string.Join("', '", run.Clusters ?? [run.Cluster])}'";
        var cloud = CloudName.Suffix(run.Cloud);
        Console.WriteLine(Printable.Line($"run {run.Id}: {subject}, {run.StatusText}, started {run.StartedAt:u}{cloud}"));

        var starter = run.StartedBy is null ? "" : $", started by {run.StartedBy}";
        var reason = detail.Reason is null ? "" : $": {detail.Reason}";
        Console.WriteLine(Printable.Line($"version {detail.Version} of the workflow{starter}{reason}"));
        if (run.Delay is { } delay)
            Console.WriteLine(Printable.Line(delay));
    }

    private static void WriteSteps(RunDetail detail, bool listsSkipped)
    {
        var run = detail.Run;
        var listed = detail.Steps.Where(step => listsSkipped || !step.IsSkipped || step.Attempts.Count > 0).ToList();
        foreach (var step in listed)
            Write(step.Node == run.Definition ? step with { Node = run.Workflow ?? run.Definition } : step, [.. detail.Open]);

        var folded = detail.Steps.Count - listed.Count;
        if (folded > 0)
            Console.WriteLine($"{Plural.Of(folded, "step")} had nothing to do; --verbose lists all steps");
    }

    private static void WriteResult(RunDetail detail)
    {
        var run = detail.Run;
        foreach (var (name, value) in detail.Outputs ?? new Dictionary<string, object?>())
            Console.WriteLine(Printable.Line($"output {name}: {RunDetail.Shortened($"{value}")}"));
        if (detail.Answer is { } answer)
            Console.WriteLine(Printable.Line($"answer {answer.StatusCode}: {RunDetail.Shortened(answer.Content)}"));
        foreach (var warning in detail.Notices)
            LiveView.WriteLabelled($"[yellow]warning[/]", warning);
        if (detail.Missed is { } missed)
            Console.WriteLine(missed);
        foreach (var incident in detail.Incidents)
            LiveView.WriteLabelled($"[red]incident at '{incident.DisplayName}'[/] ({incident.Resolution ?? "open"})", incident.Message);
        if (detail.Blocked is { } blocked)
        {
            if (detail.Open.All(incident => incident.Message != blocked))
                Console.WriteLine(blocked);
            Console.WriteLine(RunSummary.CancelAdvice(Hints.Line("runs", "cancel", detail.Root ?? run.Id)));
        }
        else if (detail.Open.Any())
        {
            var remedy = Hints.Show(RunRemedies.Of(detail.Open, run.ClusterOf(detail.Open)));
            Console.WriteLine($"{remedy} {IncidentRemedy.Closing(detail.Open, run.Id, Hints.Line)}");
        }
    }

    /// <summary>Of attempts in a row that failed for the same reason, only the first is kept, and the others are counted.</summary>
    public static IEnumerable<string> Condense(IReadOnlyList<(string Line, string Reason)> attempts)
    {
        for (var first = 0; first < attempts.Count;)
        {
            var (line, reason) = attempts[first];
            var same = attempts.Skip(first + 1).TakeWhile(attempt => attempt.Reason == reason).Count();
            yield return line;
            if (same > 0)
                yield return $"The same happened {Plural.Of(same, "more time")}.";
            first += same + 1;
        }
    }

    private static string StateOf(RunStep step) => step switch
    {
        { IsSkipped: true } => "skipped",
        { BadOutcome: { } outcome } => outcome.ToLowerInvariant(),
        { IsUnderWay: true } => "under way",
        { Status: "faulted" } => "failed",
        { Status: "canceled" } => "cancelled",
        { Status: "completed", CompletedAt: { } end } => $"done  {(end - step.StartedAt).TotalSeconds:0.0} s",
        _ => step.Status,
    };

    private static void Write(StartedOperation operation)
    {
        var run = operation.Run;
        var changes = Plural.Of(operation.Changes, "change");
        Console.WriteLine($"operation {run.Id}: {run.Definition} of '{run.Cluster}', {run.Status}, {changes}");
        if (operation.Problem is { } problem)
            Console.WriteLine(Indent + problem);
    }

    private static void Write(RunStep step, List<Incident> open)
    {
        Console.WriteLine(Printable.Line($"{step.StartedAt:HH:mm:ss.f}  {step.Node}  {step.Name}  {StateOf(step)}"));
        foreach (var line in step.Output?.Split('\n') ?? [])
            Console.WriteLine(Indent + line);

        // An open incident has its cause at the end.
        var cause = open.Find(incident => incident.ActivityInstanceId == step.Execution)?.Message ?? "";
        var others = step.Attempts
            .Zip(step.AttemptErrors ?? step.Attempts, Describe)
            .Where(attempt => !cause.Contains(attempt.Reason, StringComparison.Ordinal));
        foreach (var attempt in Condense([.. others]))
            Console.WriteLine(Indent + attempt);
    }

    private static (string Line, string Reason) Describe(string attempt, string? error) =>
        error is null ? ($"Waited: {attempt}", attempt) : (attempt, error);
}
