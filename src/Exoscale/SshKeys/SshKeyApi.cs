using Masterplan.Exoscale.Http;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Exoscale.SshKeys;

internal sealed class SshKeyApi(ExoscaleRequests requests)
{
    public async Task<IReadOnlyList<SshKey>> ListAsync(CancellationToken cancellationToken = default) =>
        (await requests.GetAsync<Answer>("ssh-key", cancellationToken)).SshKeys;

    public Task<SshKey?> FindAsync(string name, CancellationToken cancellationToken = default) =>
        requests.FindAsync<SshKey>(Path(name), cancellationToken);

    /// <summary>The name has at most 255 letters, digits, dots, underscores and hyphens. A name that is taken is a conflict.</summary>
    public Task<Operation> RegisterAsync(string name, string publicKey, CancellationToken cancellationToken = default) =>
        requests.PostAsync("ssh-key", new { Name = name, PublicKey = publicKey }, cancellationToken);

    public Task<Operation> DeleteAsync(string name, CancellationToken cancellationToken = default) =>
        requests.DeleteAsync(Path(name), cancellationToken);

    private static string Path(string name) => $"ssh-key/{Uri.EscapeDataString(name)}";

    private sealed record Answer(IReadOnlyList<SshKey> SshKeys);
}

/// <summary>The API does not return the public key.</summary>
internal sealed record SshKey(string Name, string? Fingerprint);

internal sealed record SshKeyRef(string Name);
