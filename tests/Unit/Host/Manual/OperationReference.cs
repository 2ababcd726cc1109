using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;

namespace Masterplan.Host.Tests.Manual;

internal static class OperationReference
{
    public static Markdown Generate()
    {
        var page = new Markdown();
        page.Table(["operation", "command", "route"], Operation.All.Select(Overview));
        foreach (var operation in Operation.All)
        {
            page.Heading(2, operation.Id);
            page.Paragraph(Markdown.Sentences(operation.Summary, ConsentOf(operation)));
            page.Table(["field of the request", "on the command line", "type", "description"], operation.Inputs.Select(Row));
        }

        return page;
    }

    /// <summary>Lists the runs beside which each operation starts.</summary>
    public static Markdown Conflicts()
    {
        var page = new Markdown();
        page.Table(["this run", "starts beside", "also starts beside an idle", "cancels an idle"], Operation.All.Select(Neighbours));
        return page;
    }

    private static string[] Overview(Operation operation) =>
    [
        $"[`{operation.Id}`](#{operation.Id})",
        Markdown.Code($"{operation.Command} NAME {operation.Switch}".TrimEnd()),
        $"`POST /workflows/{operation.Id}`",
    ];

    private static string? ConsentOf(Operation operation) => operation.Consent switch
    {
        _ when operation.AsksWithPlan => "In a terminal, it shows its plan and asks first.",
        Consent.Plan => "Its losses need [consent](command-line.md#confirmations). On Exoscale, a terminal also asks about other changes.",
        Consent.Losses => "Its losses need [consent](command-line.md#confirmations).",
        Consent.LossesByName => "Its losses need [consent](command-line.md#confirmations). A terminal asks for the cluster's name.",
        _ => null,
    };

    private static string[] Row(OperationInput input)
    {
        var option = input.Option.StartsWith('-') ? input.Option : input.Option.ToUpperInvariant();
        var description = Markdown.Sentences(input.Description, RequirementOf(input));
        return [Markdown.Code(input.Path), Markdown.Code(option), TypeOf(input.Kind), description];
    }

    private static string? RequirementOf(OperationInput input) => input switch
    {
        { IsRequired: false } => null,
        { Default: null } => "Required.",
        _ => $"Required in a request; the command sends `{input.Default}`.",
    };

    private static string TypeOf(InputKind kind) => kind switch
    {
        InputKind.Number => "integer",
        InputKind.Flag => "Boolean",
        InputKind.Names => "string, with commas between the names",
        InputKind.Spec => "object, or a string of YAML",
        _ => "string",
    };

    private static string[] Neighbours(Operation starting)
    {
        var excluded = Operation.All.Where(active => ClusterWorkflows.Excludes(starting.Id, active.Id)).ToList();
        var yielding = excluded.FindAll(active => Resting(active).Ask(starting.Id).IsYes);
        var cancelled = yielding.FindAll(active => Resting(active).Ask(starting.Id).Cancels.Count > 0);
        var resting = yielding.Except(cancelled).Select(active => Describe(starting, active));
        var cancels = cancelled.Count == 0 ? "" : AllExcept([.. Operation.All.Except(cancelled)]);
        return [Markdown.Code(starting.Id), AllExcept(excluded), string.Join(", ", resting), cancels];
    }

    private static ClusterWork Resting(Operation active, bool hasWorkers = true) =>
        new(new([ClusterWorkflows.RunOf("1", active.Id, RunPace.Halted, [])]) { HasWorkers = hasWorkers });

    private static string AllExcept(List<Operation> excluded)
    {
        var allowed = Operation.All.Except(excluded).ToList();
        if (allowed.Count == 0)
            return "none";
        if (allowed.Count < excluded.Count)
            return Markdown.Codes(allowed.Select(operation => operation.Id));
        return "all except " + Markdown.Codes(excluded.Select(operation => operation.Id));
    }

    private static string Describe(Operation starting, Operation active) =>
        Resting(active, hasWorkers: false).Ask(starting.Id).IsYes
            ? Markdown.Code(active.Id)
            : $"`{active.Id}` that has configured all workers";
}
