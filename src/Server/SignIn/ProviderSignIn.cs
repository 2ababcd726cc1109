using Masterplan.Operations.Access;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace Masterplan.Server.SignIn;

/// <summary>Shows why a sign-in has failed, and offers another that leads to the target.</summary>
internal delegate IResult RefusalPage(HttpContext context, string? target, string reason, int status);

/// <summary>Signs people in with their browser: the authorization code flow with PKCE.</summary>
internal sealed class ProviderSignIn(
    IdentityProvider provider, ProviderClient client, ProviderChannel channel, ProviderFaults faults, RefusalPage page)
{
    /// <summary>Marks a sign-in that asks for a scope only because the provider offers it.</summary>
    private const string GuessesScope = "guesses-scope";

    public void Configure(OpenIdConnectOptions options)
    {
        options.SignInScheme = AccessSchemes.Cookie;
        (options.ConfigurationManager, options.Backchannel) = (client, channel.CreateClient());
        options.TokenValidationParameters.IssuerSigningKeyResolver = (_, _, _, _) => client.Keys;
        options.ClientId = provider.ClientId;
        (options.ResponseType, options.ResponseMode, options.CallbackPath) = ("code", "query", IdentityProvider.CallbackPath);
        // The answer comes as a link from another site, with which browsers send cookies that are Lax.
        (options.CorrelationCookie.SameSite, options.CorrelationCookie.SecurePolicy) = (SameSiteMode.Lax, CookieSecurePolicy.SameAsRequest);
        (options.NonceCookie.SameSite, options.NonceCookie.SecurePolicy) = (SameSiteMode.Lax, CookieSecurePolicy.SameAsRequest);
        options.Events.OnTokenResponseReceived = context =>
        {
            context.HttpContext.Features.Set(context.TokenEndpointResponse);
            return client.LearnKeyOfAsync(context.TokenEndpointResponse.IdToken, context.HttpContext.RequestAborted);
        };
        options.Events.OnTicketReceived = LetInAsync;
        options.Events.OnRemoteFailure = FailAsync;
    }

    /// <summary>Asks the provider first, so that nobody is sent to a page that does not load.</summary>
    public async Task BeginAsync(HttpContext context, string? target, bool mayGuess = true)
    {
        var properties = new OpenIdConnectChallengeProperties { RedirectUri = target };
        try
        {
            var offered = (await client.ReadAsync(context.RequestAborted)).ScopesSupported;
            properties.Scope = [.. provider.ScopesFor(mayGuess ? offered : [])];
            if (properties.Scope.Count > provider.ScopesFor([]).Count)
                properties.Items[GuessesScope] = "yes";

            await context.ChallengeAsync(IdentityProvider.Scheme, properties);
        }
        catch (Exception exception) when (exception is ProviderException or ProviderRefusalException or OpenIdConnectProtocolException
            or InvalidOperationException or JsonException)
        {
            await FailAsync(context, properties, exception);
        }
    }

    private Task FailAsync(RemoteFailureContext context)
    {
        context.HandleResponse();
        var failure = context.Failure!;
        if (failure.Data["error"] is string error)
            failure = new ProviderRefusalException(error, context.Request.Query["error_description"]);
        return FailAsync(context.HttpContext, context.Properties, failure);
    }

    private Task FailAsync(HttpContext context, AuthenticationProperties? properties, Exception failure)
    {
        var target = properties?.RedirectUri;
        if (context.RequestAborted.IsCancellationRequested)
            return Task.CompletedTask;
        // A provider may offer a scope that this client must not use.
        if (failure is ProviderRefusalException { IsAboutScope: true } && properties?.Items.ContainsKey(GuessesScope) == true)
            return BeginAsync(context, target, mayGuess: false);
        if (failure is ProviderException)
            return page(context, target, $"{failure.Message} Try again later, or use a password.", StatusCodes.Status503ServiceUnavailable)
                .ExecuteAsync(context);

        var reason = ReasonOf(failure, context.Request);
        faults.LogRefusal($"A sign-in has failed. {reason}");
        return page(context, target, reason, StatusCodes.Status403Forbidden).ExecuteAsync(context);
    }

    private string ReasonOf(Exception failure, HttpRequest request)
    {
        var callback = $"{request.Scheme}://{request.Host}{IdentityProvider.CallbackPath}";
        return failure switch
        {
            ProviderRefusalException refusal =>
                $"The identity provider did not let you in: {faults.Quote(refusal.Message)}. {refusal.RemedyFor(callback)}",
            SecurityTokenException => ProviderTokens.FaultOf(failure, faults),
            AuthenticationFailureException { InnerException: null } =>
                $"This sign-in has expired, or has begun in another browser or at another address ({faults.Quote(failure.Message)}). "
                    + "Sign in again.",
            _ => $"The identity provider's answer cannot be used: {faults.Quote(failure.Message)}. Check {IdentityProvider.IssuerSetting}.",
        };
    }

    private async Task LetInAsync(TicketReceivedContext context)
    {
        var http = context.HttpContext;
        context.HandleResponse();
        try
        {
            await LetInAsync(http, await PersonOfAsync(http), context.ReturnUri);
        }
        catch (Exception exception) when (exception is ProviderException or JsonException)
        {
            await FailAsync(http, new() { RedirectUri = context.ReturnUri }, exception);
        }
    }

    /// <summary>Authelia and Okta have groups at userinfo, and Keycloak has roles in the access token.</summary>
    private async Task<ProviderPerson> PersonOfAsync(HttpContext context)
    {
        var tokens = context.Features.Get<OpenIdConnectMessage>()!;
        var person = new ProviderPerson(provider, ProviderClaims.OfToken("the ID token", tokens.IdToken));
        if (person.Groups.Count == 0)
            person.Add(await client.UserInfoAsync(tokens.AccessToken, context.RequestAborted));
        if (person.Groups.Count == 0)
            person.Add(await client.ClaimsOfAsync("the access token", tokens.AccessToken));
        return person;
    }

    private async Task LetInAsync(HttpContext context, ProviderPerson person, string? target)
    {
        var (name, membership) = (person.Name ?? "", provider.MembershipOf(person.Groups));
        var user = await context.RequestServices.GetRequiredService<Accounts>()
            .SignInAsync(name, person.Subject!, membership?.Role, membership);
        await context.RequestServices.GetRequiredService<AuditLog>().AddLoginAsync(name, user is not null, context);
        if (user is null)
        {
            var reason = membership is null ? person.Lack : ProviderTokens.TakenName;
            faults.LogRefusal($"The sign-in of '{name}' was refused. {reason} {person.Arrived}");
            await page(context, target, $"You are '{name}'. {reason}", StatusCodes.Status403Forbidden).ExecuteAsync(context);
            return;
        }

        await context.SignInAsync(AccessSchemes.Cookie, Principals.Of(user, AccessSchemes.Cookie, Accounts.RandomText()));
        // A redirect would still count as a link from the other site, with which browsers do not send the session's cookie.
        context.Response.Headers["Refresh"] = $"0;url={target}";
    }
}

/// <summary>Settings change with a start, so a start applies them to the people who have signed in before.</summary>
internal sealed class ProviderRoles(Accounts accounts, IdentityProvider? provider = null) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken) => accounts.ApplyRolesAsync(provider);

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
