using Masterplan.Operations.Access;
using Masterplan.Server.SignIn;
using Microsoft.AspNetCore.Authentication;

namespace Masterplan.Server.Pages;

internal static class LoginEndpoints
{
    public const string ReturnUrl = "ReturnUrl";
    private const string Home = "/";

    public static void MapLogin(this IEndpointRouteBuilder app)
    {
        app.MapGet("/login", Show).AllowAnonymous();
        app.MapPost("/login", LoginAsync).AllowAnonymous().DisableAntiforgery().WithMetadata(Principals.SmallBody);
        app.MapGet("/login/sign-in", (Delegate)SignInAsync).AllowAnonymous();
        app.MapPost("/logout", async (HttpContext context, Accounts accounts, AuditLog audit) =>
        {
            if (context.User.Session() is { } session)
            {
                await accounts.EndSessionAsync(session, audit.Now);
                var (who, from) = (context.User.Identity!.Name!, AuditLog.AddressOf(context));
                await audit.AddAsync(new() { At = audit.Now, Who = who, What = "Log out", From = from, Outcome = "done" });
            }

            await context.SignOutAsync(AccessSchemes.Cookie);
            return Results.Redirect("/login");
        }).AllowAnonymous();
    }

    /// <summary>Has the form of <see cref="RefusalPage"/>.</summary>
    public static IResult Refusal(HttpContext context, string? target, string reason, int status) =>
        Form(context, Target(target), reason, status);

    private static IResult Show(HttpRequest request)
    {
        const string Undone = "Your sign-in had ended, so nothing was done. Log in, and repeat it.";
        var notice = request.Query.ContainsKey(AccessSchemes.Undone) ? Undone : null;
        return Form(request.HttpContext, Target(request.Query[ReturnUrl]), notice);
    }

    private static async Task<IResult> SignInAsync(HttpContext context)
    {
        if (context.RequestServices.GetService<ProviderSignIn>() is not { } signIn)
            return Results.NotFound();

        await signIn.BeginAsync(context, Target(context.Request.Query[ReturnUrl]));
        return Results.Empty;
    }

    private static async Task<IResult> LoginAsync(HttpContext context, Logins logins)
    {
        if (!context.Request.HasFormContentType)
            return Results.BadRequest();
        IFormCollection form;
        try
        {
            form = await context.Request.ReadFormAsync(context.RequestAborted);
        }
        catch (InvalidDataException)
        {
            return Results.BadRequest();
        }

        var target = Target(form[ReturnUrl]);
        try
        {
            if (await logins.TryAsync(form["name"].ToString(), form["password"].ToString(), context) is not { } user)
                return Form(context, target, "Name or password is wrong.");
            await context.SignInAsync(AccessSchemes.Cookie, Principals.Of(user, AccessSchemes.Cookie, Accounts.RandomText()));
            return Results.LocalRedirect(target);
        }
        catch (TooManyLoginsException exception)
        {
            return Form(context, target, exception.Message, StatusCodes.Status429TooManyRequests);
        }
    }

    /// <summary>Only a path on this host, so that nobody is redirected elsewhere.</summary>
    private static string Target(string? asked) => asked is ['/', not ('/' or '\\'), ..] && !asked.Any(char.IsControl) ? asked : Home;

    private static IResult Form(HttpContext context, string target, string? fault, int status = StatusCodes.Status200OK)
    {
        var provider = context.RequestServices.GetService<IdentityProvider>();
        return View.Of<LoginPage>(new LoginView(target, fault, provider?.Issuer.Host)).Answer(status);
    }
}

/// <summary>The provider is the host name of the identity provider, if there is one.</summary>
internal sealed record LoginView(string Target, string? Fault, string? Provider);
