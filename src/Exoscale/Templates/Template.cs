using Masterplan.Exoscale.Http;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Exoscale.Templates;

/// <summary>Names are not unique. Public templates get new ids with each refresh. Private ones may have no default user.</summary>
internal sealed record Template(Guid Id = default, string Name = "", string? DefaultUser = null, DateTimeOffset? CreatedAt = null)
{
    public string? Description { get; init; }
}

/// <summary>The URL must be a public QCOW2 image, uncompressed, with a virtual size of at least 10 GiB. The checksum is its MD5 in
/// hexadecimal.</summary>
internal sealed record NewTemplate(string Name, string Url, string Checksum)
{
    public bool SshKeyEnabled { get; init; } = true;

    public bool PasswordEnabled { get; init; }

    /// <summary>The SSH login, such as <c>core</c> for Flatcar.</summary>
    public string? DefaultUser { get; init; }

    /// <summary><c>legacy</c> (default) or <c>uefi</c>.</summary>
    public string? BootMode { get; init; }

    public string? Version { get; init; }

    public string? Description { get; init; }
}

internal sealed class TemplateApi(ExoscaleRequests requests)
{
    public async Task<IReadOnlyList<Template>> ListAsync(
        Visibility visibility = Visibility.Public, string? family = null, CancellationToken cancellationToken = default)
    {
        var seen = visibility is Visibility.Private ? "private" : "public";
        return (await requests.GetAsync<Answer>("template", [("visibility", seen), ("family", family)], cancellationToken)).Templates;
    }

    /// <summary>Imports an image as a private template of this zone. This takes up to an hour.</summary>
    public Task<Operation> RegisterAsync(NewTemplate template, CancellationToken cancellationToken = default) =>
        requests.PostAsync("template", template, cancellationToken);

    public Task<Operation> DeleteAsync(Guid id, CancellationToken cancellationToken = default) =>
        requests.DeleteAsync($"template/{id}", cancellationToken);

    private sealed record Answer(IReadOnlyList<Template> Templates);
}
