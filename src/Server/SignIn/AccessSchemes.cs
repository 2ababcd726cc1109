using System.Net.Sockets;
using System.Text.Encodings.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Virtual;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.BearerToken;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.Extensions.Options;
using MessageReceivedContext = Microsoft.AspNetCore.Authentication.BearerToken.MessageReceivedContext;

namespace Masterplan.Server.SignIn;

internal static class AccessSchemes
{
    public const string Cookie = CookieAuthenticationDefaults.AuthenticationScheme;
    public const string Bearer = BearerTokenDefaults.AuthenticationScheme;

    /// <summary>The policy that also admits keys for one workflow. Its route must check the workflow.</summary>
    public const string AnyCaller = "AnyCaller";

    /// <summary>This parameter tells the login page that a form was refused.</summary>
    public const string Undone = "undone";

    private const string Any = "Any";
    private const string Key = "ApiKey";
    private const string Socket = "Socket";

    public static void AddAccess(this IServiceCollection services)
    {
        services.AddSingleton<FailedLogins>().AddSingleton<Logins>().AddSingleton<Tokens>();
        services.AddAuthentication(Any)
            .AddPolicyScheme(Any, null, options => options.ForwardDefaultSelector = Choose)
            .AddScheme<AuthenticationSchemeOptions, ApiKeyHandler>(Key, null)
            .AddScheme<AuthenticationSchemeOptions, SocketHandler>(Socket, null)
            .AddBearerToken(Bearer, options =>
            {
                options.BearerTokenExpiration = Tokens.AccessLife;
                options.RefreshTokenExpiration = Tokens.RefreshLife;
                options.Events.OnMessageReceived = TakeTokenOfSocketAsync;
            })
            .AddCookie(Cookie, Configure);

        services.AddAuthorizationBuilder().AddPolicy(AnyCaller, policy => policy.RequireAuthenticatedUser());
        foreach (var role in Enum.GetValues<AccessRole>())
            services.AddAuthorizationBuilder()
                .AddPolicy(role.ToString(), policy => policy.RequireAssertion(context => Admits(role, context)));
    }

    public static void AddIdentityProvider(this IServiceCollection services, IdentityProvider? provider, RefusalPage page)
    {
        services.AddHostedService<ProviderRoles>();
        if (provider is null)
            return;

        services.AddSingleton(provider).AddSingleton(page).AddSingleton<ProviderFaults>().AddSingleton<ProviderChannel>();
        services.AddSingleton<ProviderSignIn>().AddSingleton<ProviderTokens>();
        services.AddSingleton<ProviderClient>().AddHostedService(all => all.GetRequiredService<ProviderClient>());
        services.AddAuthentication().AddOpenIdConnect(IdentityProvider.Scheme, _ => { }).AddJwtBearer(IdentityProvider.TokenScheme);
        services.AddOptions<OpenIdConnectOptions>(IdentityProvider.Scheme).Configure<ProviderSignIn>((its, own) => own.Configure(its));
        services.AddOptions<JwtBearerOptions>(IdentityProvider.TokenScheme).Configure<ProviderTokens>((its, own) => own.Configure(its));
        // The library would log a stack trace for each attempt.
        services.AddLogging(log => log.AddFilter(typeof(ProviderFaults).FullName, LogLevel.Warning)
            .AddFilter(typeof(OpenIdConnectHandler).FullName, LogLevel.None));
    }

    /// <summary>Marks a route for operators that only shows what would happen, so that keys for plans may call it.</summary>
    public static TBuilder ForPlans<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder => builder.WithMetadata(new PlanRoute());

    public static TBuilder Demand<TBuilder>(this TBuilder builder, AccessRole role)
        where TBuilder : IEndpointConventionBuilder => builder.RequireAuthorization(role.ToString());

    /// <summary>Programs receive 401 instead of a redirect to the login page.</summary>
    public static bool IsOfProgram(HttpRequest request) => request.Path.StartsWithSegments("/elsa")
        || request.Path.StartsWithSegments("/api") || request.Path.StartsWithSegments("/workflows");

    private static bool Admits(AccessRole role, AuthorizationHandlerContext context)
    {
        var isPlan = (context.Resource as HttpContext)?.GetEndpoint()?.Metadata.GetMetadata<PlanRoute>() is not null;
        return context.User.IsAtLeast(role) || (role == AccessRole.Operator && isPlan && context.User.IsPlanOnly());
    }

    private static string Choose(HttpContext context)
    {
        if (SocketHandler.IsLocal(context))
            return Socket;
        var header = context.Request.Headers.Authorization.ToString();
        if (ApiKeyHandler.Handles(context.Request))
            return Key;
        if (header.StartsWith("Bearer ", StringComparison.OrdinalIgnoreCase) && IdentityProvider.IsToken(header)
            && context.RequestServices.GetService<IdentityProvider>() is not null)
            return IdentityProvider.TokenScheme;
        return header.StartsWith("Bearer ", StringComparison.OrdinalIgnoreCase) || context.Request.Query.ContainsKey("access_token")
            ? Bearer : Cookie;
    }

    /// <summary>A browser cannot set headers on a web socket, so the token is in the query.</summary>
    private static Task TakeTokenOfSocketAsync(MessageReceivedContext context)
    {
        if (context.Request.Path.StartsWithSegments("/elsa/hubs") && context.Request.Query["access_token"] is [{ Length: > 0 } token])
            context.Token = token;
        return Task.CompletedTask;
    }

    private static void Configure(CookieAuthenticationOptions options)
    {
        options.Cookie.Name = "masterplan";
        options.Cookie.SameSite = SameSiteMode.Strict;
        options.Cookie.HttpOnly = true;
        options.ExpireTimeSpan = Accounts.SessionLife;
        options.SlidingExpiration = false;
        options.LoginPath = "/login";
        options.Events.OnRedirectToLogin = context => RefuseAsync(context, StatusCodes.Status401Unauthorized);
        options.Events.OnRedirectToAccessDenied = context => RefuseAsync(context, StatusCodes.Status403Forbidden);
    }

    private static Task RefuseAsync(RedirectContext<CookieAuthenticationOptions> context, int status)
    {
        if (status == StatusCodes.Status403Forbidden || IsOfProgram(context.Request))
            context.Response.StatusCode = status;
        else if (HttpMethods.IsPost(context.Request.Method))
            context.Response.Redirect($"/login{QueryString.Create("ReturnUrl", PageOfForm(context.Request))}&{Undone}=true");
        else
            context.Response.Redirect(context.RedirectUri);
        return Task.CompletedTask;
    }

    /// <summary>A login cannot repeat a form, so it returns to the page that has the form.</summary>
    private static string PageOfForm(HttpRequest request) =>
        request.GetTypedHeaders().Referer is { IsAbsoluteUri: true } page && page.Authority == request.Host.Value ? page.PathAndQuery : "/";

    private sealed record PlanRoute;
}

/// <summary>Only the owner of the data folder can open its socket or host it, and could change its files as well.</summary>
internal sealed class SocketHandler(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logger, UrlEncoder encoder)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, logger, encoder)
{
    public static bool IsLocal(HttpContext context) =>
        context.Features.Get<IConnectionSocketFeature>()?.Socket.AddressFamily == AddressFamily.Unix
            || context.Features.Get<MemoryListener>() is { IsSocketFile: true }
            || context.Features.Get<OwnServer>() is not null;

    protected override Task<AuthenticateResult> HandleAuthenticateAsync() =>
        Task.FromResult(AuthenticateResult.Success(new AuthenticationTicket(Principals.OfOwner(Scheme.Name), Scheme.Name)));
}

internal sealed class Tokens(IOptionsMonitor<BearerTokenOptions> options, Accounts accounts, TimeProvider clock)
{
    public static readonly TimeSpan AccessLife = TimeSpan.FromHours(1);
    public static readonly TimeSpan RefreshLife = TimeSpan.FromDays(7);

    public (string Access, string Refresh) For(UserAccount user) =>
        (Own.BearerTokenProtector.Protect(Ticket(user, AccessLife)), Own.RefreshTokenProtector.Protect(Ticket(user, RefreshLife)));

    public UserAccount? Refreshed(string token) =>
        Own.RefreshTokenProtector.Unprotect(token) is { Properties.ExpiresUtc: { } expires } ticket && clock.GetUtcNow() < expires
            ? ticket.Principal.User(accounts.List) : null;

    private BearerTokenOptions Own => options.Get(AccessSchemes.Bearer);

    private AuthenticationTicket Ticket(UserAccount user, TimeSpan life) =>
        new(Principals.Of(user, AccessSchemes.Bearer), new AuthenticationProperties { ExpiresUtc = clock.GetUtcNow() + life },
            AccessSchemes.Bearer);
}
