using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Processes;
using CloudEndpoint = Masterplan.Activities.Composition.CloudEndpoint;

namespace Masterplan.Rehearsal.Nodes.Client;

internal sealed class RehearsalNode(
    HttpClient http, string name, string address, string publicKey, Func<string, CancellationToken, Task> checkHostKey,
    Action? leave = null, string through = "") : INode
{
    private static readonly JsonSerializerOptions Names = JsonSerializerOptions.Web;
    private string? _hostKey;

    public string Name => name;

    /// <summary>The bastion of the first hop, and the check that it works.</summary>
    public (string Address, Func<CancellationToken, Task> CheckAsync)? Bastion { get; init; }

    public Task<CommandResult> RunAsync(NodeCommand command, CancellationToken cancellationToken = default) =>
        Send<CommandResult>("run", new NodeAccessMessages.Run([.. command.Argv], command.StandardInput), cancellationToken);

    public async Task<IReadOnlyDictionary<string, FileFact>> InspectAsync(
        IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default) =>
        await Send<Dictionary<string, FileFact>>("inspect", paths, cancellationToken);

    public Task UploadAsync(IReadOnlyCollection<NodeFile> files, CancellationToken cancellationToken = default) =>
        Send<string>("upload", files, cancellationToken);

    public Task<byte[]> ReadAsync(string path, long offset, int length, CancellationToken cancellationToken = default) =>
        Send<byte[]>("read", new NodeAccessMessages.Read(path, offset, length), cancellationToken);

    public Task WriteAsync(string path, long offset, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default) =>
        Send<string>("write", new NodeAccessMessages.Write(path, offset, content.ToArray()), cancellationToken);

    public Task DeleteAsync(IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default) =>
        Send<string>("delete", paths, cancellationToken);

    public Task<bool> FetchAsync(NodeArtifact artifact, CancellationToken cancellationToken = default) =>
        Send<bool>(
            "fetch",
            new NodeAccessMessages.Fetch(artifact.Url, artifact.Sha512, artifact.Path, artifact.Mode, artifact.Login?.Basic()),
            cancellationToken);

    public async Task<string?> ClientAddressAsync(CancellationToken cancellationToken = default) =>
        await Send<string>("client", Bastion?.Address ?? "", cancellationToken) is { Length: > 0 } client ? client : null;

    public ValueTask DisposeAsync()
    {
        leave?.Invoke();
        return ValueTask.CompletedTask;
    }

    private async Task<T> Send<T>(string verb, object body, CancellationToken cancellationToken)
    {
        await (Bastion?.CheckAsync(cancellationToken) ?? Task.CompletedTask);
        try
        {
            var path = $"rehearsal/nodes/{address}/{verb}?through={through}&bastion={Bastion?.Address}";
            using var request = new HttpRequestMessage(HttpMethod.Post, path);
            request.Content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(body, Names));
            request.Headers.Add(NodeAccessMessages.KeyHeader, publicKey);
            using var response = await http.SendAsync(request, cancellationToken);
            await CheckHostKey(response, cancellationToken);
            await CheckStatus(response, verb, cancellationToken);
            return JsonSerializer.Deserialize<T>(await response.Content.ReadAsByteArrayAsync(cancellationToken), Names)!;
        }
        catch (Exception e) when (e is HttpRequestException or IOException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            throw NodeException.Unreachable(name, $"Node '{name}' ({address}) dropped the connection during '{verb}': {e.Message}", e);
        }
    }

    private async Task CheckHostKey(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (!response.Headers.TryGetValues(NodeAccessMessages.HostKeyHeader, out var values) || values.First() == _hostKey)
            return;
        await checkHostKey(values.First(), cancellationToken);
        _hostKey = values.First();
    }

    private async Task CheckStatus(HttpResponseMessage response, string verb, CancellationToken cancellationToken)
    {
        if (response.IsSuccessStatusCode)
            return;
        var text = await response.Content.ReadAsStringAsync(cancellationToken);
        throw response.StatusCode switch
        {
            HttpStatusCode.ServiceUnavailable =>
                NodeException.Unreachable(name, $"Node '{name}' ({address}) cannot be reached: connection refused."),
            HttpStatusCode.Forbidden =>
                new NodeException($"Node '{name}' ({address}) refused the key: permission denied (publickey).", isTransient: false)
                {
                    IsKeyRefused = true,
                },
            _ => new NodeException($"Node '{name}' ({address}) refused '{verb}': {text}", isTransient: (int)response.StatusCode >= 500),
        };
    }
}

internal static class RehearsalCloud
{
    public static CloudEndpoint AsCloud(this RehearsalDescription rehearsal) =>
        new(new Uri(rehearsal.Endpoint), rehearsal.ApiKey, rehearsal.ApiSecret, IsRehearsal: true, rehearsal.Speed);

    public static IServiceCollection AddRehearsalNodes(this IServiceCollection services) => services
        .AddSingleton<INodeConnector, RehearsalConnector>()
        .AddSingleton<IBastions, RehearsalBastions>()
        .AddSingleton<IArtifactSource, RehearsalArtifacts>();
}

/// <summary>As over SSH, one step at a time uses a node. A step that opens it twice deadlocks.</summary>
internal sealed class RehearsalConnector(CloudEndpoint cloud, HostKeys hostKeys, IBastions bastions) : INodeConnector, IDisposable
{
    private readonly HttpClient _http = new(
        Surroundings.Current.Transport(new SocketsHttpHandler { AllowAutoRedirect = false, ActivityHeadersPropagator = null }))
    { BaseAddress = new Uri(cloud.Address!, "/"), Timeout = TimeSpan.FromMinutes(2) };
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _turns = new(StringComparer.Ordinal);

    public async Task<INode> OpenAsync(NodeTarget target, CancellationToken cancellationToken = default)
    {
        var turn = _turns.GetOrAdd(target.Address, _ => new(1, 1));
        if (target.IsForReading && turn.CurrentCount == 0)
            turn = _turns.GetOrAdd($"{target.Address} reading", _ => new(1, 1));

        await turn.WaitAsync(cancellationToken);
        var through = string.Join(',', target.Masters.Select(master => master.Address));
        return new RehearsalNode(_http, target.Name, target.Address, target.Key.PublicKey,
            (key, token) => hostKeys.CheckAsync(target, key, token), () => turn.Release(), through)
        {
            Bastion = target.FirstBastion is { } bastion ? (bastion.Address, token => bastions.CheckAsync(bastion, token)) : null,
        };
    }

    public async Task<PortState> ProbeAsync(string address, int port, CancellationToken cancellationToken) =>
        Enum.Parse<PortState>(await _http.GetStringAsync($"rehearsal/nodes/{address}/ports/{port}", cancellationToken));

    public void Dispose() => _http.Dispose();
}

/// <summary>Downloads nothing. Checksums are derived from the URL.</summary>
internal sealed partial class RehearsalArtifacts : IArtifactSource
{
    /// <summary>Kubernetes 1.18.20 has the highest patch number of all releases.</summary>
    private const int MostPatches = 20;

    public Task<bool> IsPublishedAsync(string url, CancellationToken cancellationToken = default) =>
        Task.FromResult(Patch().Match(url) is not { Success: true } patch || int.Parse(patch.Groups[1].Value) <= MostPatches);

    public Task<string> Sha512Async(string url, CancellationToken cancellationToken = default) =>
        Task.FromResult(Convert.ToHexStringLower(SHA512.HashData(Encoding.UTF8.GetBytes(url))));

    public Task<string> ImageMd5Async(string url, CancellationToken cancellationToken = default) =>
        Task.FromResult(Convert.ToHexStringLower(SHA512.HashData(Encoding.UTF8.GetBytes(url)))[..32]);

    public string? Substitute(string url) => GatewayKinds.DefinitionAt(url);

    [GeneratedRegex(@"/v\d+\.\d+\.(\d{1,6})/")]
    private static partial Regex Patch();
}
