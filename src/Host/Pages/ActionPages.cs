using Masterplan.Host.Clusters.Operations;

namespace Masterplan.Host.Pages;

internal static class ActionPages
{
    public const string Confirmed = "start";
    private const string New = "/clusters/new";

    public static void MapActions(this IEndpointRouteBuilder app)
    {
        app.MapGet(New, (HttpContext context) => Show(context, NewCluster("", "", []))).Demand(AccessRole.Operator);
        app.MapPost(New, (Delegate)NewAsync).Audited("New cluster", AccessRole.Operator);
        foreach (var action in Operation.All)
        {
            var path = $"/clusters/{{name}}/{action.Page}";
            app.MapGet(path, (string name, HttpContext context) => AskAsync(action, name, context, [])).Demand(AccessRole.Operator);
            app.MapPost(path, (string name, HttpContext context) =>
                DoAsync(action, name, context, context.Request.Path, faults => AskAsync(action, name, context, faults)))
                    .Audited(action.Label, AccessRole.Operator);
        }
    }

    private static async Task<IResult> NewAsync(HttpContext context)
    {
        var form = await context.Request.ReadFormAsync(context.RequestAborted);
        var (name, spec) = (form["name"].ToString(), form["value"].ToString());
        IResult Again(IReadOnlyList<string> faults) => Show(context, NewCluster(name, spec, faults), StatusCodes.Status400BadRequest);
        return await context.RequestServices.GetRequiredService<ClusterRegistry>().FindAsync(name, context.RequestAborted) is null
            ? await DoAsync(Operation.Of<BootstrapOperation>(), name, context, New,
                faults => Task.FromResult(Again(faults)))
            : Again([$"Cluster '{name}' exists. Choose another name, or change its spec on the page of clusters."]);
    }

    private static async Task<IResult> AskAsync(Operation action, string name, HttpContext context, IReadOnlyList<string> faults)
    {
        if (await context.RequestServices.GetRequiredService<ClusterRegistry>().FindAsync(name, context.RequestAborted) is null)
            return Results.NotFound();
        try
        {
            var fields = await action.FieldsAsync(new(context.RequestServices, RunInput.Of(name), context.RequestAborted));
            return Show(context, Form(action.Label, name, Html.Each(fields, Field), faults),
                faults.Count == 0 ? StatusCodes.Status200OK : StatusCodes.Status400BadRequest);
        }
        catch (ConfigurationException broken)
        {
            return Show(context, ($"{action.Label}: {name}", Alert(Faults(broken))), StatusCodes.Status409Conflict);
        }
    }

    private static async Task<IResult> DoAsync(Operation action, string name, HttpContext context, string path,
        Func<IReadOnlyList<string>, Task<IResult>> ask)
    {
        context.Concerns(name);
        try
        {
            var posted = await context.Request.ReadFormAsync(context.RequestAborted);
            var form = new FormValues(posted, isConfirmed: posted[Confirmed] == "yes");
            var plan = await action.PlanAsync(new(context.RequestServices, RunInput.Of(name), context.RequestAborted), form);
            var runs = context.RequestServices.GetRequiredService<ClusterRuns>();
            await runs.CheckAsync(plan.Operation.Id, plan.Input, context.User.IsAtLeast(AccessRole.Admin), context.RequestAborted);
            if (!form.IsConfirmed)
            {
                var losses = await plan.Operation.LossesAsync(new(context.RequestServices, plan.Input, context.RequestAborted));
                var lines = plan.Preview is null ? plan.Effects : Summary(plan.Preview);
                plan = plan with { Effects = [.. losses, .. lines] };
                return Show(context, Plan(path == New ? "Create" : action.Label, form, plan, path));
            }

            var run = await runs.StartAsync(new StartRequest(plan.Operation.Id) { Input = plan.Input.Values }, context.RequestAborted);
            context.Concerns(name, run);
            context.Response.Headers.Location = $"/runs/{run}";
            return Results.StatusCode(StatusCodes.Status303SeeOther);
        }
        catch (Exception exception) when (exception is MasterplanException or AlreadyRunningException)
        {
            return await ask(Faults(exception));
        }
    }

    private static IReadOnlyList<string> Faults(Exception exception) =>
        exception is ConfigurationException { Faults: var faults } ? [.. faults.Select(fault => fault.ToString())] : [exception.Message];

    private static IResult Show(HttpContext context, (string Title, Html Body) page, int status = StatusCodes.Status200OK) =>
        HtmlPage.Of(context, page.Title, Html.Of($"<main id=\"main\" tabindex=\"-1\"><h1>{page.Title}</h1>{page.Body}</main>").Text,
            status: status);

    private static (string Title, Html Body) Form(
        string label, string cluster, Html fields, IReadOnlyList<string> faults) => ($"{label}: {cluster}", Html.Of($"""
        {Alert(faults)}
        <form class="action" method="post">{fields}<p><button>Show what will happen</button> <a href="/">Cancel</a></p></form>
        """));

    private static Html List(IReadOnlyList<string> lines) =>
        lines.Count == 0 ? Html.Of($"") : Html.Of($"<ul>{Html.Each(lines, line => Html.Of($"<li>{line}</li>"))}</ul>");

    private static IReadOnlyList<string> Summary(BootstrapPreview preview) =>
    [
        $"{preview.Masters} masters and {preview.Workers} workers with Kubernetes {preview.Version} in {preview.Zone}.",
        .. preview.CostPerMonth is { } cost && preview.Cloud != CloudChoice.Rehearsal
            ? new[] { $"About CHF {cost} a month (list prices of {ClusterCost.PricesOf}, without VAT and traffic)." } : [],
        .. preview.Chain.Select(link => $"{link.Seconds:0} s: {link.What}."),
        .. preview.Warnings.Select(warning => $"Warning: {warning}"),
    ];

    private static (string Title, Html Body) Plan(
        string label, FormValues form, OperationPlan plan, string path) => ($"{label}: {plan.Input.Cluster}", Html.Of($"""
        {Html.Each(plan.Preview is null ? [] : PlanText.Sections(plan.Preview),
            section => Html.Of($"<p>{section.Title}</p>{List(section.Lines)}"))}{List(plan.Effects)}
        <form class="action" method="post" action="{path}">
        <input type="hidden" name="name"
        value="{plan.Input.Cluster}">{Html.Each(form.Names.Where(name => name != "name"),
            field => Html.Of($"<textarea name=\"{field}\" hidden>{form[field]}</textarea>"))}
        <p><button name="{Confirmed}" value="yes">{label} now</button> <a href="{path}">Back</a></p>
        </form>
        """));

    private static (string Title, Html Body) NewCluster(
        string name, string spec, IReadOnlyList<string> faults) => ("New cluster", Html.Of($"""
        {Alert(faults)}
        <form class="action" method="post">
        <label>Name <input name="name" value="{name}" required pattern="[a-z][a-z0-9\-]*" autofocus></label>
        <div class="spec">
        <fieldset><legend>Spec</legend><p class="quiet">Keep the defaults, or change what you
        need.</p>{Members((JsonObject)JsonNode.Parse(ClusterSpecSchema.Generate())!, "")}</fieldset>
        {Field(new("value", "The same as YAML", FieldKind.Spec) { Value = spec })}
        </div>
        <p><button>Show what will happen</button> <a href="/">Cancel</a></p>
        </form>
        <script src="/assets/spec.js"></script>
        """));

    private static Html Members(JsonObject schema, string path) => Html.Each(Shown(schema, path), member =>
    {
        var (type, place) = ((string?)member.Value!["type"], path + member.Key);
        if (member.Value["properties"] is not null)
            return Html.Of($"""
                <details><summary>{member.Key}</summary><p class="quiet">{member.Value["description"]}</p>
                {Members((JsonObject)member.Value, $"{place}.")}</details>
                """);
        var initial = member.Value["default"] is JsonArray items ? string.Join(", ", items) : $"{member.Value["default"]}";
        return type == "object" || (string?)member.Value["items"]?["type"] == "object" ? Html.Empty
            : Html.Of($"""
                <label>{member.Key} <input data-path="{place}" data-type="{type}" placeholder="{initial}" aria-describedby="about-{place}">
                </label><p class="quiet" id="about-{place}">{member.Value["description"]}</p>
                """);
    });

    private static IEnumerable<KeyValuePair<string, JsonNode?>> Shown(JsonObject schema, string path) =>
        schema["properties"]!.AsObject().Where(member => path.Length > 0 || member.Key != "name");

    private static Html Alert(IReadOnlyList<string> faults) => faults.Count == 0 ? Html.Empty
        : Html.Of($"<ul class=\"error\" role=\"alert\">{Html.Each(faults, fault => Html.Of($"<li>{fault}</li>"))}</ul>");

    private static Html Option(FormField field, string value)
    {
        var selected = value == field.Value ? " selected" : "";
        return Html.Of($"<option value=\"{value}\"{selected}>{field.Labels.GetValueOrDefault(value, value)}</option>");
    }

    private static Html Field(FormField field) => field.Kind switch
    {
        FieldKind.Number => Html.Of($"""
            <label>{field.Label} <input name="{field.Name}" type="number" min="0" value="{field.Value}" required autofocus></label>
            """),
        FieldKind.Check => Html.Of(
            $"<label class=\"check\"><input name=\"{field.Name}\" type=\"checkbox\" value=\"true\"> {field.Label}</label>"),
        FieldKind.Choice when field.Options.Count == 0 => Html.Of($"<p>There is nothing to choose from.</p>"),
        FieldKind.Choice => Html.Of(
            $"<label>{field.Label} <select name=\"{field.Name}\">{Html.Each(field.Options,
                option => Option(field, option))}</select></label>"),
        FieldKind.Spec => Html.Of(
            $"<label>{field.Label} <textarea name=\"{field.Name}\" rows=\"16\" spellcheck=\"false\">{field.Value}</textarea></label>"),
        _ => Html.Of($"<label>{field.Label} <input name=\"{field.Name}\" required autocomplete=\"off\" autofocus></label>"),
    };
}
