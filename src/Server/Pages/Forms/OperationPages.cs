using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Api;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.Pages.Clusters;
using Masterplan.Server.Pages.Manual;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Pages.Forms;

/// <summary>Every operation has a form, then a plan, and then starts its run.</summary>
internal static class OperationPages
{
    public const string New = $"/clusters/{ClusterPath.New}";
    public const string Name = "name";

    /// <summary>The names of the plan's two buttons.</summary>
    public const string Confirmed = "start";

    public const string Back = "back";

    /// <summary>The plan's field for the person's reason.</summary>
    public const string Reason = "reason";

    private const string AboutBootstrap = "Create what is missing, and correct what differs from the spec. "
        + "Unlike 'Apply spec', this neither upgrades Kubernetes nor lowers the number of nodes.";

    public static void MapOperations(this IEndpointRouteBuilder app)
    {
        app.MapGet(New, (Delegate)ShowNewAsync).Demand(AccessRole.Viewer);
        app.MapPost(New, (Delegate)CreateAsync).Audited("New cluster", AccessRole.Operator);
        foreach (var operation in Operation.All)
        {
            var path = $"/clusters/{{name}}/{operation.Page}";
            app.MapGet(path, (string name, HttpContext context) => AskAsync(operation, name, context, null, []))
                .Demand(AccessRole.Operator);
            app.MapPost(path, (string name, HttpContext context) => ChangeAsync(operation, name, context))
                .Audited(operation.Label, AccessRole.Operator);
        }
    }

    private static async Task<IResult> ShowNewAsync(HttpContext context)
    {
        if (context.Request.Query.ContainsKey(ClusterPath.Existing))
        {
            var finding = context.Service<ClusterReader>().FindAsync(ClusterPath.New, context.RequestAborted);
            return await LivePage.AnswerAsync(finding, context.RequestAborted);
        }

        return WorkflowRequests.Refusal(context.User, AccessRole.Operator) ?? await AskForNewAsync(context, null, []);
    }

    [ChecksClusters]
    private static async Task<IResult> CreateAsync(HttpContext context)
    {
        var form = await ReadAsync(context);
        var name = form[Name];
        Caller.Require(name);
        var isRepeated = context.Service<Receipts>().IsUsed(context.Request.KeyName(WorkflowIds.Bootstrap));
        if (!isRepeated && await context.Service<ClusterRegistry>().FindAsync(name, context.RequestAborted) is not null)
            return await AskForNewAsync(context, form, [$"Cluster '{name}' exists. Choose another name, or change its spec on its page."]);
        return await SubmitAsync(Operation.Of<BootstrapOperation>(), new(name, "New cluster", IsNew: true), form, context,
            faults => AskForNewAsync(context, form, faults));
    }

    private static async Task<IResult> ChangeAsync(Operation operation, string name, HttpContext context)
    {
        var form = await ReadAsync(context);
        return await SubmitAsync(operation, new(name, operation.Label), form, context,
            faults => AskAsync(operation, name, context, form, faults));
    }

    private static async Task<IResult> AskForNewAsync(HttpContext context, FormValues? posted, IReadOnlyList<string> faults)
    {
        if (SpecPreset.Of(context.Request) is not { } preset)
            return Message.NotFound();

        var spec = Filled(FormField.Of(BootstrapOperation.Spec) with { Value = preset.Yaml }, posted);
        var view = new FormView(new(posted?[Name] ?? context.Request.Text(Name) ?? "", "New cluster", IsNew: true), [spec], faults)
        {
            Manual = ManualTopics.NewCluster,
            Spec = new(spec.Value, null, await context.Service<SpecChoices>().ReadAsync(context.RequestAborted)),
        };
        return Show(view);
    }

    private static async Task<IResult> AskAsync(
        Operation operation, string name, HttpContext context, FormValues? posted, IReadOnlyList<string> faults)
    {
        if (await context.Service<ClusterRegistry>().FindAsync(name, context.RequestAborted) is not { } cluster)
            return Message.NotFound();
        try
        {
            var fields = await operation.FieldsAsync(new(context.RequestServices, RunInput.Of(name), context.RequestAborted));
            fields = [.. fields.Select(field => field with { Value = context.User.Shown(field.Value) })];
            if (operation.Consent != Consent.LossesByName)
                fields = [.. fields.Select(field => Proposed(field, context.Request))];
            var earlier = await RunAgain.FindRunAsync(context, operation.Id);
            if (earlier is not null)
                fields = [.. fields.Select(field => RunAgain.Filled(field, operation, earlier))];
            var view = new FormView(new(name, operation.Label), [.. fields.Select(field => Filled(field, posted))], faults)
            {
                Manual = ManualTopics.Operations.GetValueOrDefault(operation.Id),
                About = operation.SummaryOfForm,
            };
            if (view.Fields.FirstOrDefault(field => field.Kind == FieldKind.Spec) is not { } spec)
                return Show(view);
            var choices = await context.Service<SpecChoices>().ReadAsync(context.RequestAborted);
            var upgrades = operation.Footprint.Does(Duties.ApplySpec);
            var about = upgrades ? operation.Summary : AboutBootstrap;
            return Show(view with { About = about, Spec = new(spec.Value, SpecForm.ResultOf(spec.Value, cluster), choices, upgrades) });
        }
        catch (ConfigurationException broken)
        {
            var message = new Message($"{operation.Label}: {name}", string.Join(' ', Faults(broken)));
            return (message with { Link = ("Back to the cluster", ClusterPath.Of(name)) }).Answer(StatusCodes.Status409Conflict);
        }
    }

    private static async Task<IResult> SubmitAsync(Operation operation, FormSubject subject, FormValues form, HttpContext context,
        Func<IReadOnlyList<string>, Task<IResult>> askAgain)
    {
        context.Concerns(subject.Cluster);
        if (form[Back].Length > 0)
            return await askAgain([]);
        try
        {
            return await StartOrShowAsync(
                form, () => StartAsync(operation, subject, form, context), () => ShowPlanAsync(operation, subject, form, context));
        }
        catch (Exception exception) when (exception is MasterplanException or AlreadyRunningException)
        {
            return await askAgain(Faults(exception));
        }
    }

    /// <summary>Start runs only the plan that was on the screen. If that is outdated, the person sees the new one.</summary>
    public static async Task<IResult> StartOrShowAsync(FormValues form, Func<Task<IResult>> start, Func<Task<IResult>> showPlan)
    {
        if (!form.IsConfirmed)
            return await showPlan();

        try
        {
            return await start();
        }
        catch (ConfigurationException refusal) when (Answer.IsMissing(refusal))
        {
            return await showPlan();
        }
    }

    private static async Task<IResult> ShowPlanAsync(Operation operation, FormSubject subject, FormValues form, HttpContext context)
    {
        var token = context.RequestAborted;
        var plan = await operation.PlanAsync(new(context.RequestServices, RunInput.Of(subject.Cluster), token), form);
        await context.Service<StartChecks>().CheckAsync(plan.Operation.Id, plan.Input, context.User.IsAtLeast(AccessRole.Admin), token);

        AuditTrail.Describe($"Show the plan of '{plan.Operation.Id}'");
        var preview = await context.Service<RunPreviews>().ReadAsync(plan.Operation, plan.Input, token);
        return new PlanView(subject, form, plan.Effects, preview).Show();
    }

    private static async Task<IResult> StartAsync(Operation operation, FormSubject subject, FormValues form, HttpContext context)
    {
        var token = context.RequestAborted;
        var sender = context.Sender(operation.Id, context.Request.FormFields());
        var started = await context.Service<RunStarting>().StartAsync(sender, PrepareAsync, token);
        RunOrigin.Explain(form[Reason]);
        context.Concerns(subject.Cluster, started.Run);
        return View.SeeOther($"/runs/{started.Run}", context);

        async Task<RunRequest> PrepareAsync()
        {
            var plan = await operation.PlanAsync(new(context.RequestServices, RunInput.Of(subject.Cluster), token), form);
            var start = new StartRequest(plan.Operation.Id) { Input = plan.Input.Values };
            return new(start) { Answer = form.Answer };
        }
    }

    public static async Task<FormValues> ReadAsync(HttpContext context)
    {
        var request = context.Request;
        var posted = request.HasFormContentType ? await request.ReadFormAsync(context.RequestAborted) : FormCollection.Empty;
        return new(posted, isConfirmed: posted[Confirmed] == "yes");
    }

    /// <summary>A link may fill a field, but no spec.</summary>
    public static FormField Proposed(FormField field, HttpRequest request)
    {
        if (field.Kind == FieldKind.Spec || request.Query[field.Name] is not [{ Length: > 0 } value])
            return field;
        return WithValue(field, value);
    }

    /// <summary>A value that is no choice becomes one, so that no other node is selected.</summary>
    public static FormField WithValue(FormField field, string value) =>
        field with { Value = value, Options = field.Kind == FieldKind.Choice ? [.. field.Options.Union([value])] : field.Options };

    public static FormField Filled(FormField field, FormValues? posted) =>
        posted is null ? field : field with { Value = posted[field.Name] };

    public static IResult Show(FormView view) =>
        View.Of<FormPage>(view).Answer(view.Faults.Count == 0 ? StatusCodes.Status200OK : StatusCodes.Status400BadRequest);

    public static IReadOnlyList<string> Faults(Exception exception) =>
        exception is ConfigurationException { Faults: var faults } ? [.. faults.Select(fault => fault.ToString())] : [exception.Message];
}

public sealed record FormSubject(string Cluster, string Label, bool IsNew = false)
{
    public string Title => Cluster.Length == 0 ? Label : $"{Label}: {Cluster}";

    /// <summary>The page from which people come.</summary>
    public string Origin => IsNew ? "/" : ClusterPath.Of(Cluster);
}

internal sealed record FormView(FormSubject Subject, IReadOnlyList<FormField> Fields, IReadOnlyList<string> Faults)
{
    public string? About { get; init; }

    /// <summary>The page of the manual that explains it.</summary>
    public string? Manual { get; init; }

    public string Button { get; init; } = "Show what will happen";

    /// <summary>Set if one of the fields is a spec.</summary>
    public SpecForm? Spec { get; init; }
}
