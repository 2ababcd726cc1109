using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Server.Api;
using Masterplan.Server.Pages.Admin;
using Masterplan.Server.Pages.Forms;
using Masterplan.Server.SignIn;
using Microsoft.AspNetCore.Authentication;

namespace Masterplan.Server.Pages;

/// <summary>The page on which people change their own password.</summary>
internal static class AccountEndpoints
{
    public const string Path = "/account";

    public static void MapAccountPage(this IEndpointRouteBuilder app)
    {
        app.MapGet(Path, (HttpRequest request) => Show(request.HttpContext, isChanged: request.Query.ContainsKey("changed"), []))
            .Demand(AccessRole.Viewer);
        app.MapPost(Path, (Delegate)ChangeAsync).Audited(UserEndpoints.ChangeOwnPassword, AccessRole.Viewer);
    }

    private static IResult Show(HttpContext context, bool isChanged, IReadOnlyList<string> faults)
    {
        var hasPassword = context.Service<Accounts>().Find(context.User.Identity!.Name!) is { PasswordHash.Length: > 0 };
        var status = faults.Count == 0 ? StatusCodes.Status200OK : StatusCodes.Status400BadRequest;
        return View.Of<AccountPage>(new AccountView(hasPassword, isChanged, faults)).Answer(status);
    }

    /// <summary>The change ends all sessions of the user, so this one gets a new cookie.</summary>
    private static async Task<IResult> ChangeAsync(HttpContext context)
    {
        var (name, form) = (context.User.Identity!.Name!, await OperationPages.ReadAsync(context));
        try
        {
            await UserEndpoints.ChangeOwnPasswordAsync(name, new(form["current"], UserList.PasswordOf(form)), context);
        }
        catch (ConfigurationException refused)
        {
            return Show(context, isChanged: false, [.. refused.Faults.Select(fault => fault.Message)]);
        }

        var user = context.Service<Accounts>().Find(name)!;
        await context.SignInAsync(AccessSchemes.Cookie, Principals.Of(user, AccessSchemes.Cookie, Accounts.RandomText()));
        return View.SeeOther($"{Path}?changed", context);
    }
}

internal sealed record AccountView(bool HasPassword, bool IsChanged, IReadOnlyList<string> Faults);
