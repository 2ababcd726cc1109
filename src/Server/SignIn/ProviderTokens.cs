using Masterplan.Operations.Access;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Masterplan.Server.SignIn;

/// <summary>Accepts the provider's ID tokens and JWT access tokens as bearer tokens.</summary>
internal sealed class ProviderTokens(IdentityProvider provider, ProviderClient client, ProviderFaults faults) : IDisposable
{
    public const string TakenName = "A user with a password has this name, or it reads like another identity. Ask an admin.";

    private static readonly TimeSpan ClockSkew = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan UserInfoLife = TimeSpan.FromMinutes(1);

    private readonly MemoryCache _userInfo = new(new MemoryCacheOptions { SizeLimit = 200 });

    public void Configure(JwtBearerOptions options)
    {
        (options.ConfigurationManager, options.Audience) = (client, provider.ClientId);
        options.TokenValidationParameters.ClockSkew = ClockSkew;
        options.Events = new() { OnMessageReceived = LearnKeyAsync, OnTokenValidated = AcceptAsync, OnChallenge = ExplainAsync };
    }

    /// <summary>The library's own messages are numbered, and hide the values that matter.</summary>
    public static string FaultOf(Exception failure, ProviderFaults faults) => failure switch
    {
        SecurityTokenInvalidIssuerException { InvalidIssuer: var issuer } =>
            $"The token is from another issuer, '{faults.Quote(issuer ?? "")}'. Check {IdentityProvider.IssuerSetting}.",
        SecurityTokenInvalidAudienceException => $"The token's audience does not include the client of {IdentityProvider.ClientSetting}.",
        SecurityTokenExpiredException or SecurityTokenNotYetValidException =>
            "The token has expired, or is not valid yet. If it is new, check the clocks of the provider and of this server.",
        SecurityTokenInvalidSignatureException =>
            $"None of the identity provider's keys has signed the token. Check {IdentityProvider.IssuerSetting}.",
        _ => "The token is not a signed JWT with an expiry.",
    };

    public void Dispose() => _userInfo.Dispose();

    private async Task LearnKeyAsync(MessageReceivedContext context)
    {
        try
        {
            var token = context.Request.Headers.Authorization.ToString()["Bearer ".Length..].Trim();
            await client.LearnKeyOfAsync(token, context.HttpContext.RequestAborted);
        }
        catch (ProviderException outage)
        {
            context.Fail(new ProviderException($"The keys for this token could not be read. {outage.Message}"));
        }
    }

    private async Task AcceptAsync(TokenValidatedContext context)
    {
        var token = (JsonWebToken)context.SecurityToken;
        var person = new ProviderPerson(provider, ProviderClaims.OfToken("the token", token.EncodedToken));
        try
        {
            if (person.Groups.Count == 0)
                person.Add(await UserInfoAsync(token.EncodedToken, context.HttpContext.RequestAborted));
        }
        catch (Exception exception) when (exception is ProviderException or JsonException)
        {
            context.Fail(new ProviderException($"The groups for this token could not be read. {exception.Message}"));
            return;
        }

        var accounts = context.HttpContext.RequestServices.GetRequiredService<Accounts>();
        var (name, membership) = (NameOf(person, accounts), provider.MembershipOf(person.Groups));
        if (name is null || membership is null || accounts.Find(name) is { PasswordHash.Length: > 0 })
        {
            var reason = (name, membership) switch
            {
                (null, _) => "The token has no email, preferred_username or sub that can be a name.",
                (_, null) => person.Lack,
                _ => TakenName,
            };
            faults.LogRefusal($"A token of '{name}' was refused. {reason} {person.Arrived}");
            context.Fail(new ForbiddenException(reason));
            return;
        }

        // Reading must work while the database accepts no writes.
        if (person.Subject is { } subject && !HttpMethods.IsGet(context.Request.Method))
            await accounts.NoteNameAsync(name, subject);

        var rights = accounts.List.RightsOf(membership.Role, membership.OperatorGroups);
        context.Principal = Principals.OfToken(name, rights, IdentityProvider.TokenScheme, token.ValidTo + ClockSkew);
    }

    /// <summary>A token that has only a subject must not count as a second person beside its holder's session.</summary>
    private static string? NameOf(ProviderPerson person, Accounts accounts) =>
        person.Name is { } name && name == person.Subject ? accounts.FindBySubject(name)?.Name ?? name : person.Name;

    private Task<ProviderClaims?> UserInfoAsync(string token, CancellationToken cancellationToken) =>
        _userInfo.GetOrCreateAsync(token, _ => client.UserInfoAsync(token, cancellationToken),
            new() { Size = 1, AbsoluteExpirationRelativeToNow = UserInfoLife });

    private Task ExplainAsync(JwtBearerChallengeContext context)
    {
        if (context.AuthenticateFailure is not { } failure)
            return Task.CompletedTask;

        context.HandleResponse();
        if (failure is ProviderException)
            return Results.Problem($"{failure.Message} Try again later, or use an API key.",
                statusCode: StatusCodes.Status503ServiceUnavailable).ExecuteAsync(context.HttpContext);

        context.Response.Headers.WWWAuthenticate = "Bearer error=\"invalid_token\"";
        var reason = failure is ForbiddenException ? failure.Message : FaultOf(failure, faults);
        return Results.Problem(reason, statusCode: StatusCodes.Status401Unauthorized).ExecuteAsync(context.HttpContext);
    }
}
