using System.Collections.ObjectModel;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Activities.Http;

namespace Masterplan.Server.Api;

/// <summary>The idempotency keys of requests to the HTTP endpoints of workflows.</summary>
internal static class EndpointKeys
{
    private const string CorrelationHeader = "X-Correlation-ID";

    public static RequestKey OfStart(string workflow, string key, HttpRequestData request) =>
        new(RequestKey.NameOf(workflow, key), FingerprintOf(workflow, request));

    /// <summary>For a delivery whose signature or alerts identify it, whatever else its body says.</summary>
    public static RequestKey OfDelivery(string workflow, string identity) => new(RequestKey.NameOf(workflow, identity), identity);

    /// <summary>A replay passes no endpoint's policy, because the run no longer waits there. So it needs the same caller.</summary>
    public static RequestKey OfLater(string name, HttpRequestData request, ClaimsPrincipal user) =>
        new(name, RequestKey.FingerprintOf(FingerprintOf(workflow: "", request), user.Identity?.Name)) { RequestId = request.Id };

    /// <summary>Headers differ with each attempt, so only the correlation ID counts. Operations ignore even that.</summary>
    private static string FingerprintOf(string workflow, HttpRequestData request)
    {
        var headers = Operation.Find(workflow) is null ? request.Headers : ReadOnlyDictionary<string, string>.Empty;
        var correlationId = headers.FirstOrDefault(header => CorrelationHeader.Equals(header.Key, StringComparison.OrdinalIgnoreCase));
        return RequestKey.FingerprintOf(request.Method, request.Path, request.Query, correlationId.Value, request.Files, request.Content);
    }
}
