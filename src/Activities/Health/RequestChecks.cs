using System.Net.Http.Headers;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Applications;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health;

/// <summary>Sends the requests of health checks to the addresses that the host allows. It follows no redirect.</summary>
internal interface IHealthRequests
{
    /// <summary>Returns after the headers. Throws <see cref="HttpRequestException"/> for a refused address too.</summary>
    Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken);
}

/// <summary>Runs the spec's HTTP and Prometheus checks. A problem quotes no address or content, which viewers would see.</summary>
internal sealed class RequestChecks(ClusterScope scope, KubernetesApi? api)
{
    private const int LongestAnswer = 1 << 20;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private readonly OwnSecrets _secrets = new(scope);

    public async Task<IEnumerable<Condition>> RunAsync()
    {
        var health = scope.Plan.Spec.Health;
        var problems = await Task.WhenAll(health.Http.Concat<RequestCheckSpec>(health.Prometheus).Select(RunAsync));
        return problems.OfType<Condition>().Select(problem => problem with { Cause = _secrets.Hide(problem.Cause) });
    }

    private static Uri AddressOf(RequestCheckSpec check)
    {
        var address = new UriBuilder(check.Url);
        if (check is PrometheusCheckSpec prometheus)
        {
            const string Route = "/api/v1/query";
            var path = address.Path.TrimEnd('/');
            address.Path = path.EndsWith(Route, StringComparison.Ordinal) ? path : path + Route;
            address.Query = $"{address.Query}&query={Uri.EscapeDataString(prometheus.Query)}".TrimStart('?', '&');
        }

        return address.Uri;
    }

    private static async Task<string> ReadAsync(HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        await using var stream = await answer.Content.ReadAsStreamAsync(cancellationToken);
        using var start = new MemoryStream();
        var buffer = new byte[16 * 1024];
        while (start.Length < LongestAnswer && await stream.ReadAsync(buffer, cancellationToken) is > 0 and var count)
            start.Write(buffer, 0, count);
        return Encoding.UTF8.GetString(start.GetBuffer(), 0, (int)start.Length);
    }

    private async Task<Condition?> RunAsync(RequestCheckSpec check)
    {
        using var late = new CancellationTokenSource(Patience, scope.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, scope.CancellationToken);
        try
        {
            using var answer = await SendAsync(check, either.Token);
            var body = check is HttpCheckSpec { Contains: "" } ? "" : await ReadAsync(answer, either.Token);
            return check is HttpCheckSpec http
                ? CheckVerdict.Of(http, (int)answer.StatusCode, body)
                : CheckVerdict.Of((PrometheusCheckSpec)check, (int)answer.StatusCode, body, _secrets.Hide);
        }
        catch (Exception exception) when (Observed.IsNoAnswer(exception, scope.CancellationToken))
        {
            return CheckVerdict.NoData(check, late.IsCancellationRequested ? $"no answer in {Patience.TotalSeconds} s" : exception.Message);
        }
    }

    private async Task<HttpResponseMessage> SendAsync(RequestCheckSpec check, CancellationToken cancellationToken)
    {
        var url = AddressOf(check);
        if (HealthRules.ServiceOf(url, scope.Plan.Spec) is var (name, space))
        {
            return await (api ?? throw new HttpRequestException("no API server is ready"))
                .AskServiceAsync(space, name, url, cancellationToken);
        }

        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        if (check.Authorization.Length > 0)
        {
            request.Headers.Authorization = AuthenticationHeaderValue.TryParse(_secrets.Expand(check.Authorization).Trim(), out var header)
                ? header
                : throw new HttpRequestException("its secret is no valid value of the header Authorization");
        }

        var sender = scope.FindService<IHealthRequests>() ?? throw new HttpRequestException("this host sends no requests of checks");
        return await sender.SendAsync(request, cancellationToken);
    }
}

/// <summary>Judges the answers to checks. Null means that a check has passed.</summary>
internal static class CheckVerdict
{
    public const string Title = "A health check fails";

    private const int LongestQuote = 200;

    public static string KeyOf(HealthCheckSpec check) => $"check/{check.Name}";

    public static Condition Failed(HealthCheckSpec check, string why) =>
        new Condition(KeyOf(check), "check").Fails(Title, $"Check '{check.Name}' failed: {why.TrimEnd('.')}.");

    public static Condition NoData(HealthCheckSpec check, string why) =>
        Failed(check, why) with { State = ConditionState.Unknown };

    public static Condition? Of(HttpCheckSpec check, int status, string body)
    {
        if (check.Status == 0 ? status is < 200 or > 299 : status != check.Status)
            return Failed(check, $"the answer has status {status}");
        return body.Contains(check.Contains, StringComparison.Ordinal) ? null : Failed(check, $"the answer lacks '{check.Contains}'");
    }

    /// <summary>See https://prometheus.io/docs/prometheus/latest/querying/api/#expression-query-result-formats.</summary>
    public static Condition? Of(PrometheusCheckSpec check, int status, string body, Func<string, string> hide)
    {
        var answer = Parse(body);
        if ($"{answer?["status"]}" == "error")
            return NoData(check, $"Prometheus refused the query: {Quote($"{answer!["error"]}", hide)}");
        if (status != 200 || answer?["data"] is not JsonObject data || data["result"] is not JsonArray result)
            return NoData(check, status == 200 ? "the answer is no result of Prometheus, or too large" : $"the answer has status {status}");
        if ($"{data["resultType"]}" is not ("vector" or "scalar"))
            return NoData(check, "the query must return an instant vector or a scalar");
        if (result.Count == 0)
            return NoData(check, "the query returned no data");

        var problems = $"{data["resultType"]}" == "scalar"
            ? [OfSample(check, result, null, hide)]
            : result.Select(series => OfSample(check, (series as JsonObject)?["value"], (series as JsonObject)?["metric"], hide));
        return problems.FirstOrDefault(problem => problem is not null);
    }

    private static Condition? OfSample(PrometheusCheckSpec check, JsonNode? sample, JsonNode? labels, Func<string, string> hide)
    {
        var text = sample is JsonArray { Count: 2 } pair ? $"{pair[1]}" : "";
        var pairs = (labels as JsonObject ?? []).Select(label => $"{label.Key}={label.Value}").ToList();
        var subject = pairs.Count == 0 ? "the value" : $"the value of {{{Quote(string.Join(", ", pairs), hide)}}}";
        if (PrometheusCheckSpec.Number(text) is not { } value)
            return NoData(check, $"{subject} is '{Quote(text, hide)}', which is no finite number");
        if (value < PrometheusCheckSpec.Number(check.Min))
            return Failed(check, $"{subject} is {text}, below {check.Min}");
        return value > PrometheusCheckSpec.Number(check.Max) ? Failed(check, $"{subject} is {text}, above {check.Max}") : null;
    }

    private static JsonObject? Parse(string body)
    {
        try
        {
            return JsonNode.Parse(body, documentOptions: new() { AllowDuplicateProperties = false }) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static string Quote(string text, Func<string, string> hide) =>
        string.Concat(hide(text).EnumerateRunes().Take(LongestQuote)).ReplaceLineEndings(" ");
}
