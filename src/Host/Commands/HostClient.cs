using System.Net.Http.Headers;
using System.Runtime.ExceptionServices;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Processes;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

internal enum CloudNeed
{
    None,

    /// <summary>Starts no rehearsal.</summary>
    IfThere,

    Always,
}

internal sealed class HostClient : IAsyncDisposable
{
    /// <summary>Not an option, because other users of the machine can read arguments.</summary>
    private const string KeySetting = "MASTERPLAN_API_KEY";

    private readonly HttpClient _http;
    private readonly FolderConnection? _folder;

    private HostClient(Uri server, string key)
    {
        // A redirect must not receive the key.
        var connection = Surroundings.Current.Transport(new SocketsHttpHandler { AllowAutoRedirect = false });
        _http = new HttpClient(connection) { BaseAddress = server, Timeout = Timeout.InfiniteTimeSpan };
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue(IdentityProvider.IsToken(key) ? "Bearer" : "ApiKey", key);
        _http.DefaultRequestHeaders.Add(SlowAnswers.Follows, "true");
        Server = server;
    }

    private HostClient(FolderConnection folder)
    {
        _http = new HttpClient(folder) { BaseAddress = new("http://localhost/"), Timeout = Timeout.InfiniteTimeSpan };
        _folder = folder;
    }

    /// <summary>Null for the data folder.</summary>
    public Uri? Server { get; }

    /// <summary>For an answer. Streams have no limit.</summary>
    public TimeSpan Patience { get; set; } = TimeSpan.FromSeconds(100);

    public static async Task<HostClient> OpenAsync(ParseResult parsed, HostRole role, CloudNeed cloud, CancellationToken cancellationToken,
        bool writesFolder = false)
    {
        if (parsed.ServerAddress() is { } address)
            return OfServer(parsed, address, writesFolder);
        var folder = parsed.Folder();
        var connection = new FolderConnection(folder, role,
            string.Join(' ', parsed.Tokens.TakeWhile(token => !token.Value.StartsWith('-')).Select(token => token.Value)),
            async token => cloud switch
        {
            CloudNeed.None => null,
            CloudNeed.IfThere => await CloudConnector.FindAsync(folder, token),
            _ => CloudConnector.Connect(folder, parsed.GetValue(CommonOptions.Cloud), parsed.Rehearsal(), token),
        })
        {
            OutlivesInterrupt = parsed.CommandResult.Command.Name == SelftestCommand.Name,
        };
        var client = new HostClient(connection);
        try
        {
            await connection.OpenAsync(cancellationToken);
            if (!connection.IsHost && cloud == CloudNeed.Always)
                await client.ApplyOptionsAsync(parsed, folder, cancellationToken);
            return client;
        }
        catch
        {
            await client.DisposeAsync();
            throw;
        }
    }

    public async Task<T> GetAsync<T>(string path, CancellationToken cancellationToken)
    {
        using var response = await SendAsync(HttpMethod.Get, path, null, cancellationToken);
        return (await response.Content.ReadFromJsonAsync<T>(JsonSerializerOptions.Web, cancellationToken))!;
    }

    public async Task<string> TextAsync(string path, CancellationToken cancellationToken)
    {
        using var response = await SendAsync(HttpMethod.Get, path, null, cancellationToken);
        return await response.Content.ReadAsStringAsync(cancellationToken);
    }

    public async Task<T> PostAsync<T>(string path, object body, CancellationToken cancellationToken)
    {
        using var response = await SendAsync(HttpMethod.Post, path, JsonContent.Create(body, options: JsonSerializerOptions.Web),
            cancellationToken);
        return (await response.Content.ReadFromJsonAsync<T>(JsonSerializerOptions.Web, cancellationToken))!;
    }

    public async Task PostAsync(string path, object body, CancellationToken cancellationToken) =>
        (await SendAsync(HttpMethod.Post, path, JsonContent.Create(body, options: JsonSerializerOptions.Web), cancellationToken)).Dispose();

    public async Task DeleteAsync(string path, CancellationToken cancellationToken) =>
        (await SendAsync(HttpMethod.Delete, path, null, cancellationToken)).Dispose();

    public async Task<HttpResponseMessage> StreamAsync(string path, string? lastEventId, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, Named(path));
        request.Headers.Accept.Add(new("text/event-stream"));
        if (lastEventId is not null)
            request.Headers.Add("Last-Event-ID", lastEventId);
        try
        {
            return await CheckAsync(await FollowAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken), path,
                cancellationToken);
        }
        catch (HttpRequestException exception)
        {
            ThrowCause(exception);
            throw;
        }
    }

    public void Begin() => _folder?.Begin();

    public Task FinishAsync(CancellationToken cancellationToken) => _folder?.FinishAsync(cancellationToken) ?? Task.CompletedTask;

    public CommandException Away(string why, Exception inner) => Server is null
        ? new($"The process that works on the data folder does not answer: {why}. Repeat the command; it continues the run.",
            ExitCodes.Server, isTransient: true, inner)
        : new($"The server {Server} cannot be reached: {why}. Check whether {Hints.Code("serve")} runs there. "
            + "Runs continue there; the same "
            + "command finds them.", ExitCodes.Server, isTransient: true, inner);

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        if (_folder is not null)
            await _folder.CloseAsync();
    }

    private static HostClient OfServer(ParseResult parsed, string text, bool writesFolder)
    {
        var faults = new List<ConfigurationFault>();
        var source = parsed.GetValue(CommonOptions.Server) is null ? CommonOptions.ServerSetting : CommonOptions.Server.Name;
        var address = Settings.WebAddress(text.TrimEnd('/') + "/");
        if (address is null)
            faults.Add(new(source, "It is no http or https address; one is https://masterplan.example.org."));
        else if (address.Scheme == "http" && !address.IsLoopback)
            faults.Add(new(source,
                $"The API key would cross the network to {address.Host} unencrypted; use https, or a tunnel to a loopback address."));
        faults.AddRange(
            new Option[] { CommonOptions.Data, CommonOptions.Cloud, CommonOptions.Speed, CommonOptions.Faults, CommonOptions.Seed }
            .Where(option => parsed.GetResult(option) is { Implicit: false } && !(writesFolder && option == CommonOptions.Data))
            .Select(option => new ConfigurationFault(option.Name, "It is the server's own; leave it out.")));
        var key = Settings.ReadTrimmed(KeySetting);
        if (key is null)
            faults.Add(new(KeySetting, $"It is not set, nor {KeySetting}_FILE. An "
                + $"administrator of the server makes a key with {Hints.Code("keys", "add", "NAME", "--role", "operator")}."));
        return faults.Count == 0 ? new(address!, key!) : throw new ConfigurationException("The server", faults);
    }

    /// <summary>The host was started with other options. Those of a rehearsal can be changed, the cloud cannot.</summary>
    private async Task ApplyOptionsAsync(ParseResult parsed, DataFolder data, CancellationToken cancellationToken)
    {
        var option = parsed.GetValue(CommonOptions.Account) is null ? CommonOptions.Cloud : CommonOptions.Account;
        var asked = option == CommonOptions.Account ? "exoscale" : parsed.GetValue(CommonOptions.Cloud);
        if (asked is not null && (await GetAsync<HostView>("api/host", cancellationToken)).IsRehearsal is { } isRehearsal
            && isRehearsal != (asked == CloudChoice.Rehearsal))
            throw new ConfigurationException($"The option {option.Name}", "", $"Another process works on this "
                + $"data folder, on {(isRehearsal ? "a rehearsal" : "Exoscale")}. Use another folder with --data, or stop that process.");
        if (parsed.GetValue(CommonOptions.Account) is not null)
            await Console.Error.WriteLineAsync(
                "masterplan: another process works on this data folder. It uses its own credentials.", CancellationToken.None);
        var rehearsal = parsed.Rehearsal();
        if (rehearsal != new RehearsalStart())
            await new RehearsalProcess(data.Root, Surroundings.Current.Clock).StartAsync(rehearsal, cancellationToken);
    }

    /// <summary>Without its name, the route of an item is that of the list.</summary>
    private static string Named(string path) =>
        EmptyInputs.LacksName(path.Split('?')[0].TrimStart('/')) ? throw EmptyInputs.Refusal(path) : path;

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, HttpContent? content, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(method, Named(path)) { Content = content };
        using var limit = new CancellationTokenSource(Patience, Surroundings.Current.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var response = await FollowAsync(request, HttpCompletionOption.ResponseContentRead, either.Token);
            return await CheckAsync(response, path, cancellationToken);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw Away($"no answer within {Patience.TotalSeconds:0} s", exception);
        }
        catch (HttpRequestException exception)
        {
            ThrowCause(exception);
            throw Away(exception.Message, exception);
        }
    }

    /// <summary>Behind a proxy, the server lets the client ask again for a slow answer. The key goes to no other address.</summary>
    private async Task<HttpResponseMessage> FollowAsync(HttpRequestMessage request, HttpCompletionOption until, CancellationToken token)
    {
        var response = await _http.SendAsync(request, until, token);
        while (response is { StatusCode: HttpStatusCode.SeeOther, Headers.Location.OriginalString: var next }
            && next.Split($"?{SlowAnswers.Ticket}=") is [_, var ticket])
        {
            response.Dispose();
            var address = new UriBuilder(request.RequestUri!) { Query = $"{SlowAnswers.Ticket}={Uri.EscapeDataString(ticket)}" };
            response = await _http.GetAsync(address.Uri, until, token);
        }

        return response;
    }

    /// <summary>This process could not become the host, and knows why.</summary>
    private static void ThrowCause(HttpRequestException exception)
    {
        if (exception.InnerException is MasterplanException or RuntimeException)
            ExceptionDispatchInfo.Throw(exception.InnerException);
    }

    private static async Task<HttpResponseMessage> CheckAsync(
        HttpResponseMessage response, string path, CancellationToken cancellationToken)
    {
        var isPage = response.Content.Headers.ContentType?.MediaType == "text/html";
        if (response.IsSuccessStatusCode && !isPage)
            return response;
        using var refused = response;
        if (isPage && response.StatusCode is not (HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden))
            throw new CommandException($"The server answered with a web page (status {(int)response.StatusCode}) instead of the API. "
                + "Check --server, and any proxy on the way.", ExitCodes.Server, isTransient: (int)response.StatusCode >= 500);
        var text = await response.Content.ReadAsStringAsync(cancellationToken);
        var problem = References.Parse(text);
        var detail = problem?["detail"]?.ToString() ?? (text.Length > 0 ? text : response.ReasonPhrase ?? "");
        throw response.StatusCode switch
        {
            HttpStatusCode.Unauthorized when response.RequestMessage?.Headers.Authorization?.Scheme == "Bearer" => new CommandException(
                $"The server refused the token in {KeySetting}. {problem?["detail"] ?? "Check its expiry, audience and groups."} "
                    + "Runs continue.", ExitCodes.Server),
            HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden when problem?["detail"] is not null =>
                new CommandException(detail, ExitCodes.Server),
            HttpStatusCode.Unauthorized => new CommandException(
                $"The server does not know the API key of {KeySetting}. {Hints.Code("keys")} lists those that it knows.", ExitCodes.Server),
            HttpStatusCode.Forbidden => new CommandException($"The role of the API key is too low for this ({path}).", ExitCodes.Server),
            _ when problem?[Problems.ExitCode] is { } code =>
                new CommandException(detail, code.GetValue<int>(), isTransient: response.StatusCode == HttpStatusCode.ServiceUnavailable)
                {
                    Errors = problem["errors"]?.Deserialize<Dictionary<string, string[]>>() ?? [],
                },
            HttpStatusCode.Conflict when problem?["detail"] is not null => new CommandException(detail, ExitCodes.Server),
            HttpStatusCode.BadRequest or HttpStatusCode.NotFound => new CommandException(detail, ExitCodes.BadInput),
            var other => new CommandException($"The server answered {(int)other}: {detail}", ExitCodes.Server,
                isTransient: (int)other >= 500),
        };
    }
}

internal sealed class CommandException(string message, int exitCode, bool isTransient = false, Exception? inner = null)
    : MasterplanException(message, isTransient, inner)
{
    public override int ExitCode { get; } = exitCode;

    /// <summary>The faults of a refused request, by their paths.</summary>
    public Dictionary<string, string[]> Errors { get; init; } = [];
}
