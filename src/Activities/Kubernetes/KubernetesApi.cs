using System.Net;
using System.Net.Http.Headers;
using System.Runtime.CompilerServices;
using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes;

/// <summary>The gateway for objects as JSON: arbitrary kinds, apply, tables and paging.</summary>
internal sealed partial class KubernetesApi(string server, HttpClient http) : IDisposable
{
    public const string FieldManager = "masterplan";

    private static readonly TimeSpan CancelGrace = TimeSpan.FromSeconds(3);

    public string Server { get; } = server;

    /// <summary>For plans. It shares the connections.</summary>
    public KubernetesApi ReadOnly { get => field ?? this; init; }

    /// <summary>For the message of a search that has found no ready API server.</summary>
    internal Readiness? LastReadiness { get; private set; }

    public async Task<bool> IsReadyAsync(CancellationToken cancellationToken = default) =>
        (await ReadinessAsync(cancellationToken)).IsReady;

    internal async Task<Readiness> ReadinessAsync(CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(TimeSpan.FromSeconds(5), Surroundings.Current.Clock);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            using var response = await http.GetAsync("/readyz", limit.Token);
            return LastReadiness = Readiness.Of(response.StatusCode);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException
            || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return LastReadiness = Readiness.Of(exception, Server);
        }
    }

    /// <summary>Asks for the table that kubectl prints, which has about 200 bytes a node instead of 10,000.</summary>
    internal async Task<HashSet<string>> ReadyNodeNamesAsync(CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, ApiPath.List<V1Node>().With("includeObject", "None"));
        request.Headers.TryAddWithoutValidation("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io");
        using var response = await http.SendAsync(request, cancellationToken);
        var rows = (await BodyAsync(response, "Listing nodes", cancellationToken))["rows"] as JsonArray ?? [];
        return [.. from row in rows let cells = row!["cells"]! where $"{cells[1]}".Split(',')[0] == "Ready" select $"{cells[0]}"];
    }

    public async Task<JsonObject?> GetAsync(string path, CancellationToken cancellationToken = default)
    {
        using var response = await http.GetAsync(path, cancellationToken);
        if (response.StatusCode == HttpStatusCode.NotFound)
            return null;
        return await BodyAsync(response, $"Reading '{path}'", cancellationToken);
    }

    public async Task<IReadOnlyList<JsonObject>> ItemsAsync(string path, CancellationToken cancellationToken) =>
        [.. ((await GetAsync(path, cancellationToken))?["items"] as JsonArray ?? []).OfType<JsonObject>()];

    /// <summary>The server sends only the metadata of each item.</summary>
    internal async Task<IReadOnlyList<JsonObject>> MetadataAsync(string path, CancellationToken cancellationToken)
    {
        var form = ("Accept", "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io");
        return [.. JsonNode.Parse(await ReadTextAsync(path, form, cancellationToken)).Fields("items").OfType<JsonObject>()];
    }

    /// <summary>In pages, so that a large cluster needs little memory. A kind that is not served has no items.</summary>
    internal async IAsyncEnumerable<JsonObject> PagesAsync(
        string path, [EnumeratorCancellation] CancellationToken cancellationToken, int size = 100)
    {
        var separator = path.Contains('?') ? '&' : '?';
        var next = "";
        do
        {
            var page = await PageAsync($"{path}{separator}limit={size}&continue={Uri.EscapeDataString(next)}", cancellationToken);
            foreach (var item in (page?["items"] as JsonArray ?? []).OfType<JsonObject>())
                yield return item;

            next = $"{page?["metadata"]?["continue"]}";
        }
        while (next.Length > 0);
    }

    /// <summary>Reads a long list in pages, and keeps only what the function takes from each item.</summary>
    internal async Task<List<T>> ExtractAsync<T>(string query, Func<JsonElement, T> extract, CancellationToken cancellationToken)
    {
        var (items, next) = (new List<T>(), "");
        do
        {
            var url = $"{query}&limit=1000&continue={Uri.EscapeDataString(next)}";
            using var response = await http.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            if (!response.IsSuccessStatusCode)
                await TextAsync(response, $"Reading '{query}'", cancellationToken);

            await using var body = await response.Content.ReadAsStreamAsync(cancellationToken);
            using var page = await JsonDocument.ParseAsync(body, default, cancellationToken);
            items.AddRange(page.RootElement.GetProperty("items").EnumerateArray().Select(extract));
            next = page.RootElement.GetProperty("metadata").TryGetProperty("continue", out var token) ? $"{token}" : "";
        }
        while (next.Length > 0);

        return items;
    }

    /// <summary>A continuation expires after five minutes, or with a compaction. The list must then begin again.</summary>
    private async Task<JsonObject?> PageAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            return await GetAsync(path, cancellationToken);
        }
        catch (KubernetesException expired) when (expired.Answer?.Status == HttpStatusCode.Gone)
        {
            throw new KubernetesException(expired.Message, isTransient: true, expired);
        }
    }

    /// <summary>False if the object exists. A namespace or kind that is not found may be a moment too new.</summary>
    internal async Task<bool> CreateAsync(string manager, string collection, JsonObject item, CancellationToken cancellationToken)
    {
        using var content = Content(item, "application/json");
        using var response = await http.PostAsync($"{collection}?fieldManager={manager}", content, cancellationToken);
        if (response.StatusCode == HttpStatusCode.NotFound)
            throw new NotYetException($"The API server does not serve '{collection}' yet");

        // A quota that others change at the same time gives a conflict too.
        var path = $"{collection}/{Uri.EscapeDataString($"{item["metadata"]!["name"]}")}";
        if (response.StatusCode == HttpStatusCode.Conflict && await GetAsync(path, cancellationToken) is not null)
            return false;

        await BodyAsync(response, $"Creating '{path}'", cancellationToken);
        return true;
    }

    /// <summary>Asks a Service through the API server's proxy. The caller reads the answer, whatever its status.</summary>
    internal Task<HttpResponseMessage> AskServiceAsync(string space, string name, Uri url, CancellationToken cancellationToken) =>
        http.GetAsync(ApiPath.Of<V1Service>(space, $"{url.Scheme}:{name}:{url.Port}").Below("proxy") + url.PathAndQuery,
            HttpCompletionOption.ResponseHeadersRead, cancellationToken);

    public async Task<string> MetricsAsync(CancellationToken cancellationToken = default)
    {
        using var response = await http.GetAsync("/metrics", cancellationToken);
        return response.StatusCode == HttpStatusCode.NotFound ? "" : await TextAsync(response, "Reading '/metrics'", cancellationToken);
    }

    /// <summary>Null after any refusal, as for the log of a container that has not started.</summary>
    internal async Task<string?> FindTextAsync(string path, CancellationToken cancellationToken)
    {
        using var response = await http.GetAsync(path, cancellationToken);
        return response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync(cancellationToken) : null;
    }

    /// <summary>Throws after any refusal.</summary>
    internal async Task<string> ReadTextAsync(
        string path, (string Name, string Value) header, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.TryAddWithoutValidation(header.Name, header.Value);
        using var response = await http.SendAsync(request, cancellationToken);
        return await TextAsync(response, $"Reading '{path}'", cancellationToken);
    }

    /// <summary>Hangs up once the server has accepted the request. With a protocol, it asks for an upgrade to streams.</summary>
    internal async Task KnockAsync(HttpMethod method, string path, CancellationToken cancellationToken, string? protocol = null)
    {
        using var request = new HttpRequestMessage(method, path);
        if (protocol is not null)
        {
            request.Headers.Connection.Add("Upgrade");
            request.Headers.Upgrade.Add(new("SPDY", "3.1"));
            request.Headers.Add("X-Stream-Protocol-Version", protocol);
        }

        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        if (!response.IsSuccessStatusCode && response.StatusCode != HttpStatusCode.SwitchingProtocols)
            await TextAsync(response, $"Requesting '{path}'", cancellationToken);
    }

    /// <summary>For a kind that is answered and not stored, such as a review. Returns its status.</summary>
    internal async Task<JsonNode?> AskAsync(string path, JsonObject spec, CancellationToken cancellationToken)
    {
        using var content = Content(new() { ["spec"] = spec }, "application/json");
        using var response = await http.PostAsync(path, content, cancellationToken);
        return (await BodyAsync(response, $"Asking '{path}'", cancellationToken))["status"];
    }

    public async Task ApplyAsync(string path, JsonObject manifest, CancellationToken cancellationToken = default)
    {
        using var content = Content(manifest, "application/apply-patch+yaml");
        using var response = await http.PatchAsync($"{path}?fieldManager={FieldManager}&force=true", content, cancellationToken);
        await BodyAsync(response, $"Applying '{path}'", cancellationToken);
    }

    /// <summary>Applies a user's object, and returns the result.</summary>
    internal async Task<JsonObject> ApplyAsAsync(
        string manager, string path, JsonObject manifest, bool isDryRun, CancellationToken cancellationToken)
    {
        var (text, what) = (ManifestText.Write(manifest), $"Applying '{path}'");
        using var content = new StringContent(text, Encoding.UTF8, new MediaTypeHeaderValue("application/apply-patch+yaml"));
        using var response = await http.PatchAsync(
            $"{path}?fieldManager={manager}&force=true{(isDryRun ? "&dryRun=All" : "")}", content, cancellationToken);
        if (response.StatusCode != HttpStatusCode.InternalServerError)
            return await BodyAsync(response, what, cancellationToken);
        // An unknown field gets the same status as a webhook that is starting. Only a strict creation tells them apart.
        using var strict = await CreateDryAsync(path, manifest, cancellationToken);
        return await BodyAsync(strict.StatusCode == HttpStatusCode.BadRequest ? strict : response, what, cancellationToken);
    }

    /// <summary>
    /// The API server validates and admits a new object before it notices that the name is taken.
    /// </summary>
    internal async Task ValidateAsNewAsync(
        string path, JsonObject manifest, CancellationToken cancellationToken)
    {
        using var response = await CreateDryAsync(path, manifest, cancellationToken);
        if (response.StatusCode != HttpStatusCode.Conflict)
            await BodyAsync(response, $"Creating '{path}'", cancellationToken);
    }

    /// <summary>A dry run of a patch that changes nothing. Webhooks see an update, and the answer has only metadata.</summary>
    internal async Task ValidateUnchangedAsync(string path, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Patch, $"{path}?dryRun=All");
        request.Headers.TryAddWithoutValidation("Accept", "application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io");
        request.Content = Content([], "application/merge-patch+json");
        using var response = await http.SendAsync(request, cancellationToken);
        await TextAsync(response, $"Changing '{path}'", cancellationToken);
    }

    public async Task PatchAsync(string path, JsonObject patch, CancellationToken cancellationToken = default)
    {
        using var response = await MergeAsync(FieldManager, path, patch, cancellationToken);
        await BodyAsync(response, $"Changing '{path}'", cancellationToken);
    }

    /// <summary>False if the object is gone, or no longer has the patch's resourceVersion.</summary>
    internal async Task<bool> TryPatchAsAsync(string manager, string path, JsonObject patch, CancellationToken cancellationToken)
    {
        using var response = await MergeAsync(manager, path, patch, cancellationToken);
        if (response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
            return false;
        await BodyAsync(response, $"Changing '{path}'", cancellationToken);
        return true;
    }

    public async Task<bool> DeleteAsync(string path, CancellationToken cancellationToken = default)
    {
        using var response = await http.DeleteAsync(path, cancellationToken);
        if (response.StatusCode == HttpStatusCode.NotFound)
            return false;
        await BodyAsync(response, $"Deleting '{path}'", cancellationToken);
        return true;
    }

    /// <summary>Does not wait for the object's dependents, but deletes them too.</summary>
    public Task<bool> DeleteInBackgroundAsync(string path, CancellationToken cancellationToken) =>
        DeleteAsync($"{path}?propagationPolicy=Background", cancellationToken);

    public void Dispose()
    {
        _client?.Dispose();
        http.Dispose();
    }

    /// <summary>
    /// A cancel waits briefly for the answer. An abandoned cordon or surge pod could take effect after the run's cleanup.
    /// </summary>
    private async Task<HttpResponseMessage> MergeAsync(
        string manager, string path, JsonObject patch, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        using var late = new CancellationTokenSource(Timeout.InfiniteTimeSpan, Surroundings.Current.Clock);
        await using var cancel = cancellationToken.Register(() => late.CancelAfter(CancelGrace));

        using var content = Content(patch, "application/merge-patch+json");
        return await http.PatchAsync($"{path}?fieldManager={manager}", content, late.Token);
    }

    private async Task<HttpResponseMessage> CreateDryAsync(
        string path, JsonObject manifest, CancellationToken token)
    {
        using var content = Content(manifest, "application/json");
        var collection = path[..path.LastIndexOf('/')];
        return await http.PostAsync($"{collection}?dryRun=All&fieldValidation=Strict", content, token);
    }

    private static StringContent Content(JsonObject body, string type) =>
        new(body.ToJsonString(), Encoding.UTF8, new MediaTypeHeaderValue(type));

    private async Task<JsonObject> BodyAsync(HttpResponseMessage response, string what, CancellationToken cancellationToken) =>
        JsonNode.Parse(await TextAsync(response, what, cancellationToken)) as JsonObject
        ?? throw new KubernetesException($"{what} at {Server} was answered with something that is not an object.", isTransient: true);

    private async Task<string> TextAsync(HttpResponseMessage response, string what, CancellationToken cancellationToken)
    {
        var text = await response.Content.ReadAsStringAsync(cancellationToken);
        return response.IsSuccessStatusCode
            ? text
            : throw new KubernetesException($"{what} at {Server} failed with status {(int)response.StatusCode}: {Message(text)}",
                Workflows.Steps.Transience.IsTransient(response.StatusCode))
            {
                Answer = (response.StatusCode, Message(text)),
            };
    }

    /// <summary>The words of etcd for a full database.</summary>
    internal const string NoSpace = "database space exceeded";

    /// <summary>Only the causes name the PodDisruptionBudget that refused an eviction.</summary>
    private static string Message(string body)
    {
        if (body.Contains(NoSpace, StringComparison.Ordinal))
            return $"etcd is full ({NoSpace}).";

        try
        {
            var status = JsonNode.Parse(body);
            var budgets = (status?["details"]?["causes"] as JsonArray ?? [])
                .Where(cause => cause?["reason"]?.GetValue<string>() == "DisruptionBudget");
            return string.Join(' ', [status?["message"]?.GetValue<string>() ?? body, .. budgets.Select(cause => $"{cause!["message"]}.")]);
        }
        catch (JsonException)
        {
            return body;
        }
    }
}
