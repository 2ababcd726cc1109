using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Steering;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Simulator.Actors;

/// <summary>A program that starts workflows over HTTP, with an API key.</summary>
internal sealed class Pipeline(Scene scene, string apiKey)
{
    public static async Task<Pipeline> CreateAsync(Scene scene, string name, string cluster)
    {
        var accounts = scene.Host.Services.GetRequiredService<Accounts>();
        await accounts.RemoveKeyAsync(name);
        return new(scene, await accounts.AddKeyAsync(name, AccessRole.Operator, terms: new(name, new([cluster], known: [cluster]))));
    }

    /// <summary>Null if the request was refused.</summary>
    public Task<PipelineRun?> DispatchAsync(string workflow, JsonObject input, string idempotencyKey) =>
        scene.NewProcess().RunAsync(async () =>
        {
            using var http = new HttpClient(Surroundings.Current.Transport(new SocketsHttpHandler()));
            var address = $"{scene.Host.Address}/elsa/api/workflow-definitions/{workflow}/dispatch";
            using var request = new HttpRequestMessage(HttpMethod.Post, address);
            request.Content = new StringContent($$"""{"input": {{input}} }""", Encoding.UTF8, "application/json");
            request.Headers.Authorization = new("ApiKey", apiKey);
            request.Headers.Add(RequestKey.Header, idempotencyKey);

            using var answer = await http.SendAsync(request);
            if (!answer.IsSuccessStatusCode)
                return null;

            var body = JsonNode.Parse(await answer.Content.ReadAsStringAsync())!;
            return new PipelineRun($"{body["workflowInstanceId"]}", answer.Headers.Contains(Senders.ReplayHeader));
        });
}

internal sealed record PipelineRun(string Id, bool IsReplay);
