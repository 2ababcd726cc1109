using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Server.Api;
using Masterplan.Server.Pages.Forms;
using Masterplan.Server.SignIn;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Masterplan.Server.Pages.Admin;

internal static class AdminPages
{
    public static IReadOnlyList<AdminList> All { get; } = [new UserList(), new KeyList(), new SecretList(), new ChannelList()];

    public static void MapAdminPages(this IEndpointRouteBuilder app)
    {
        foreach (var list in All)
        {
            LivePage.MapPolled(app, list.Path, AccessRole.Admin, async (context, _) => await ReadAsync(ViewOf(list, context), context));
            app.MapPost(list.Path, (Delegate)((HttpContext context) => AddAsync(list, context))).Audited(list.Addition);
            foreach (var action in list.Actions)
            {
                var path = $"{list.Path}/{action.Route}";
                app.MapGet(path, (string? id, HttpContext context) => AskAsync(list, action, id ?? "", [], context))
                    .Demand(AccessRole.Admin);
                app.MapPost(path, (string? id, HttpContext context) => ActAsync(list, action, id ?? "", context))
                    .Audited(action.Audited);
            }
        }
    }

    /// <summary>An action returns to its list with its name in the query.</summary>
    private static AdminView ViewOf(AdminList list, HttpContext context)
    {
        var done = list.Actions.FirstOrDefault(action => action.Route == context.Request.Query["done"]);
        return new(list) { Outcome = done is null ? null : new($"Done: {done.Audited}.") };
    }

    private static int StatusOf(IReadOnlyList<string> faults) =>
        faults.Count == 0 ? StatusCodes.Status200OK : StatusCodes.Status400BadRequest;

    private static async Task<View> ReadAsync(AdminView view, HttpContext context) =>
        View.Of<AdminPage>(view with { Rows = [.. await view.List.ReadAsync(context)] });

    private static async Task<IResult> ShowAsync(AdminView view, HttpContext context) =>
        (await ReadAsync(view, context)).Answer(StatusOf(view.Faults));

    private static async Task<IResult> AddAsync(AdminList list, HttpContext context)
    {
        var form = await OperationPages.ReadAsync(context);
        try
        {
            return await ShowAsync(new(list) { Outcome = await list.AddAsync(form, context) }, context);
        }
        catch (ConfigurationException refused)
        {
            var typed = list.Fields.Select(field => field.Kind == FieldKind.Lines ? field : OperationPages.Filled(field, form));
            return await ShowAsync(new(list) { Fields = [.. typed], Faults = OperationPages.Faults(refused) }, context);
        }
    }

    private static async Task<IResult> AskAsync(
        AdminList list, AdminAction action, string id, IReadOnlyList<string> faults, HttpContext context)
    {
        if (!await ExistsAsync(list, id, context))
            return Message.NotFound();

        var view = new AdminQuestionView(list, action, $"{action.Label}: {id}", await action.AskAsync(id, context), faults);
        return View.Of<AdminQuestionPage>(view).Answer(StatusOf(faults));
    }

    private static async Task<IResult> ActAsync(AdminList list, AdminAction action, string id, HttpContext context)
    {
        if (!await ExistsAsync(list, id, context))
            return Message.NotFound();

        try
        {
            var answer = await action.ActAsync(id, await OperationPages.ReadAsync(context), context);
            AuditTrail.DescribeOnce($"{action.Audited}: {id}");
            return answer is ProblemHttpResult refusal
                ? await AskAsync(list, action, id, [refusal.ProblemDetails.Detail!], context)
                : View.SeeOther($"{list.Path}?done={action.Route}", context);
        }
        catch (ConfigurationException refused)
        {
            return await AskAsync(list, action, id, OperationPages.Faults(refused), context);
        }
    }

    private static async Task<bool> ExistsAsync(AdminList list, string id, HttpContext context) =>
        (await list.ReadAsync(context)).Any(row => row.Id == id);
}

internal sealed record AdminView(AdminList List)
{
    public IReadOnlyList<AdminRow> Rows { get; init; } = [];

    public IReadOnlyList<FormField> Fields { get; init; } = List.Fields;

    public IReadOnlyList<string> Faults { get; init; } = [];

    public AdminOutcome? Outcome { get; init; }
}

internal sealed record AdminQuestionView(
    AdminList List, AdminAction Action, string Title, AdminQuestion Question, IReadOnlyList<string> Faults);
