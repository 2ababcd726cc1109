using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Server.Api;

namespace Masterplan.Server.Pages.Admin;

internal sealed class KeyList : AdminList
{
    private const string LeastRole = "The least that it needs";

    public override string Path => "/admin/keys";

    public override string Title => "API keys";

    public override string[] Columns => ["Name", "Role", "Creator", "Last use", "Expires"];

    public override string Addition => Persons.KeyCreation;

    public override IReadOnlyList<FormField> Fields =>
    [
        new("name", "Name", FieldKind.Text) { IsRequired = true },
        UserList.Role with { Options = [LeastRole, .. Enum.GetNames<AccessRole>()] },
        UserList.Clusters,
        new("workflow", "The only workflow that it may call (optional)", FieldKind.Text),
        new("days", "Days until it expires (optional)", FieldKind.Number),
        new("planOnly", "Only reading, plans and dry runs", FieldKind.Check),
    ];

    public override IReadOnlyList<AdminAction> Actions =>
    [
        new(AdminAction.Removal, KeyEndpoints.Remove, AskBeforeRemovalAsync,
            (name, _, context) => KeyEndpoints.RemoveAsync(name, context.Service<Accounts>())),
    ];

    public override async Task<IEnumerable<AdminRow>> ReadAsync(HttpContext context) =>
        from key in await KeyEndpoints.ListAsync(context.RequestServices)
        select new AdminRow(
            key.Name,
            string.Join("; ", key.Limits().Prepend($"{key.Role}")),
            key.Creator ?? "Not known",
            key.LastUsedAt ?? (object)"None recorded",
            key.IsExpired ? "Expired" : key.ExpiresAt ?? (object)"Never");

    public override async Task<AdminOutcome> AddAsync(FormValues form, HttpContext context)
    {
        var workflow = form["workflow"].Trim();
        var request = new KeyRequest(AccessRole.Viewer, workflow.Length > 0 ? workflow : null)
        {
            Clusters = Items(form[UserList.Clusters.Name]),
            Days = DaysOf(form["days"].Trim()),
            PlanOnly = form["planOnly"] == "true",
        };
        request = request with { Role = form[UserList.Role.Name] == LeastRole ? request.LeastRole() : UserList.RoleOf(form) };

        var created = await KeyEndpoints.AddAsync(form["name"], request, context);
        return new($"Copy the key '{form["name"]}' now. It is shown only this once.", created.Key);
    }

    private static int? DaysOf(string text)
    {
        if (text.Length == 0)
            return null;
        return int.TryParse(text, out var days) ? days : throw new ConfigurationException("The form", "days", "It is not a whole number.");
    }

    private static async Task<AdminQuestion> AskBeforeRemovalAsync(string name, HttpContext context)
    {
        var left = await KeyEndpoints.CredentialsAsync(name, context);
        return new(["Programs that use this key are refused at once.", .. left.Warnings()], []);
    }
}
