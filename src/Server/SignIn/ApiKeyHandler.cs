using System.Text.Encodings.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.Extensions.Options;

namespace Masterplan.Server.SignIn;

/// <summary>Accepts an API key in the forms that programs, Alertmanager, GitLab and GitHub send.</summary>
internal sealed class ApiKeyHandler(
    IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logger, UrlEncoder encoder,
    Accounts accounts, KeyUses uses) : AuthenticationHandler<AuthenticationSchemeOptions>(options, logger, encoder)
{
    public const string SignatureHeader = "X-Hub-Signature-256";
    public const string TokenHeader = "X-Gitlab-Token";

    /// <summary>256 bits in base64. The tokens of sessions and identity providers are longer.</summary>
    private const int KeyLength = 43;

    private string? _refusal;

    public static bool Handles(HttpRequest request) =>
        KeyIn(request) is not null || WebhookHeader(request, SignatureHeader) is not null;

    protected override async Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        var key = KeyIn(Request) is { } sent ? accounts.FindKey(sent) : await FindSignerAsync();
        if (key is null)
            return AuthenticateResult.Fail("The API key is unknown.");
        if (key.HasExpired(TimeProvider.GetUtcNow()))
        {
            _refusal = $"The API key '{key.Name}' has expired on {key.ExpiresAt!.Value.UtcDateTime:yyyy-MM-dd HH:mm} UTC. "
                + "An admin makes a new one with `masterplan keys add`.";
            return AuthenticateResult.Fail(_refusal);
        }

        await uses.NoteAsync(key);
        return AuthenticateResult.Success(new(Principals.Of(key, Scheme.Name), Scheme.Name));
    }

    protected override Task HandleChallengeAsync(AuthenticationProperties properties) => _refusal is null
        ? base.HandleChallengeAsync(properties)
        : Results.Problem(_refusal, statusCode: StatusCodes.Status401Unauthorized).ExecuteAsync(Context);

    protected override Task HandleForbiddenAsync(AuthenticationProperties properties)
    {
        var policies = Context.GetEndpoint()?.Metadata.GetOrderedMetadata<IAuthorizeData>() ?? [];
        var needed = Enum.GetValues<AccessRole>().LastOrDefault(role => policies.Any(policy => policy.Policy == $"{role}"));
        return Results.Problem(Context.User.Refusal(needed), statusCode: StatusCodes.Status403Forbidden).ExecuteAsync(Context);
    }

    private static string? KeyIn(HttpRequest request)
    {
        var words = request.Headers.Authorization.ToString().Split(' ', 2, StringSplitOptions.TrimEntries);
        return (words[0].ToLowerInvariant(), words.ElementAtOrDefault(1)) switch
        {
            ("apikey", var key) => key,
            ("bearer", { Length: KeyLength } key) => key,
            _ => WebhookHeader(request, TokenHeader),
        };
    }

    private static string? WebhookHeader(HttpRequest request, string name)
    {
        if (request.Headers.Authorization.Count > 0 || !request.Path.StartsWithSegments("/workflows"))
            return null;
        return request.Headers[name];
    }

    private async Task<ApiKey?> FindSignerAsync()
    {
        using var body = new MemoryStream();
        Request.EnableSmallBuffering();
        try
        {
            await Request.Body.CopyToAsync(body, Context.RequestAborted);
        }
        catch (IOException fault) when (fault is not BadHttpRequestException { StatusCode: StatusCodes.Status413PayloadTooLarge })
        {
            // The body is incomplete, so nobody has signed it.
            return null;
        }

        Request.Body.Position = 0;
        return accounts.FindSigner(body.ToArray(), Request.Headers[SignatureHeader].ToString());
    }
}
