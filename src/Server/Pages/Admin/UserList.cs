using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Server.Api;

namespace Masterplan.Server.Pages.Admin;

internal sealed class UserList : AdminList
{
    /// <summary>Begins the name of the switch for each key.</summary>
    private const string Keep = "keep.";

    public static FormField Role { get; } = new("role", "Role", FieldKind.Choice) { Options = Enum.GetNames<AccessRole>() };

    public static FormField Clusters { get; } =
        new("clusters", "Allowed clusters, with commas (empty for all)", FieldKind.Text);

    private static FormField Password => new("password", "Password", FieldKind.Secret) { IsRequired = true };

    private static FormField Again => new("again", "Password again", FieldKind.Secret) { IsRequired = true };

    public override string Path => "/admin/users";

    public override string Title => "Users";

    public override string[] Columns => ["Name", "Role", "Clusters"];

    public override string Addition => UserEndpoints.Add;

    public override IReadOnlyList<FormField> Fields =>
        [new("name", "Name", FieldKind.Text) { IsRequired = true }, Password, Again, Role, Clusters];

    public override IReadOnlyList<AdminAction> Actions =>
    [
        new("Limit", UserEndpoints.Limit, AskForLimitAsync,
            (name, form, context) => UserEndpoints.LimitAsync(name, new(Items(form[Clusters.Name])), context)),
        new("Set password", UserEndpoints.SetPassword, AdminAction.Asking("The user's sessions end.", Password, Again), SetPasswordAsync),
        new("Change role", UserEndpoints.SetRole, AskForRoleAsync,
            (name, form, context) => UserEndpoints.SetRoleAsync(name, new(RoleOf(form)), context)),
        new(AdminAction.Removal, UserEndpoints.Remove, AskBeforeRemovalAsync, RemoveAsync),
    ];

    public static AccessRole RoleOf(FormValues form) => Enum.TryParse<AccessRole>(form[Role.Name], out var role)
        ? role
        : throw new ConfigurationException("The form", Role.Name, "Choose a role.");

    public static string PasswordOf(FormValues form) => !form.Names.Contains(Again.Name) || form[Again.Name] == form[Password.Name]
        ? form[Password.Name]
        : throw new ConfigurationException("The form", "", "The two passwords differ. Type them again.");

    public override Task<IEnumerable<AdminRow>> ReadAsync(HttpContext context) => Task.FromResult(
        from user in UserEndpoints.List(context.Service<Accounts>())
        select new AdminRow(user.Name, user.Role, string.Join(", ", user.Clusters ?? ["All"])));

    public override async Task<AdminOutcome> AddAsync(FormValues form, HttpContext context)
    {
        await UserEndpoints.AddAsync(form["name"], new(RoleOf(form), PasswordOf(form), Items(form[Clusters.Name])), context);
        return new($"The user '{form["name"]}' was added.");
    }

    private static Task<AdminQuestion> AskForLimitAsync(string name, HttpContext context)
    {
        var clusters = UserEndpoints.List(context.Service<Accounts>()).Find(user => user.Name == name)?.Clusters ?? [];
        var field = Clusters with { Value = string.Join(", ", clusters) };
        return Task.FromResult(new AdminQuestion(["A limited operator still sees all clusters."], [field]));
    }

    private static Task<AdminQuestion> AskForRoleAsync(string name, HttpContext context)
    {
        var field = Role with { Value = $"{context.Service<Accounts>().Find(name)?.Role}" };
        return Task.FromResult(new AdminQuestion(["It applies at once. The user's API keys with a higher role end."], [field]));
    }

    private static async Task<IResult> SetPasswordAsync(string name, FormValues form, HttpContext context) =>
        UserEndpoints.DoneOrUnknown(await context.Service<Accounts>().SetPasswordAsync(name, PasswordOf(form)), "user", name);

    private static async Task<AdminQuestion> AskBeforeRemovalAsync(string name, HttpContext context)
    {
        var left = await UserEndpoints.CredentialsAsync(name, context);
        var switches = left.Keys.Select(key => new FormField(Keep + key.Name, $"Keep their API key '{key.Name}'", FieldKind.Check));
        return new(["The user's sessions and API keys end at once.", .. left.Warnings()], [.. switches]);
    }

    private static Task<IResult> RemoveAsync(string name, FormValues form, HttpContext context)
    {
        var kept = form.Names.Where(field => field.StartsWith(Keep, StringComparison.Ordinal) && form[field] == "true");
        return UserEndpoints.RemoveAsync(name, [.. kept.Select(field => field[Keep.Length..])], revokeKeys: null, context);
    }
}
