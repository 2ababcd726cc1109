using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes.AddOns;

/// <summary>
/// An add-on is the manifest NAME.yaml and a record that derives from this one, both in this folder.
/// The title is its name in messages.
/// </summary>
internal abstract record AddOn(string Name, string Title) : IAddOn, ICertificateHolder
{
    public static IReadOnlyList<AddOn> All => field ??= [.. AddOnCatalog.All.Cast<AddOn>()];

    /// <summary>
    /// True if workers cannot join without it. The other add-ons are installed when all nodes are Ready.
    /// </summary>
    public virtual bool PrecedesWorkers => false;

    public virtual AddOnPlacement Placement => AddOnPlacement.UntaintedWorker;

    /// <summary>
    /// The ports that it occupies on workers, as in 80/tcp. No Service of type LoadBalancer can have them.
    /// </summary>
    public virtual IReadOnlyList<string> Ports => [];

    /// <summary>The manifest names each image by its field, as in {{images.coreDns}}.</summary>
    public virtual IReadOnlyList<string> Images => Template.Images;

    protected virtual IReadOnlyList<AddOnSecret> Secrets => [];

    private ManifestTemplate Template => field ??= new(Name);

    public static AddOn Named(string name)
    {
        if (All.FirstOrDefault(addOn => addOn.Name == name) is { } found)
            return found;
        var known = string.Join(", ", All.Select(addOn => addOn.Name));
        throw new ConfigurationException("The manifest", "manifest", $"'{name}' is not one of {known}.");
    }

    /// <summary>An add-on that is not wanted is removed.</summary>
    public abstract bool IsWanted(ClusterSpec spec);

    /// <summary>
    /// It is issued and renewed for the add-on. <see cref="CertificateSecrets"/> puts it in the manifest.
    /// </summary>
    public virtual CertificateProfile? CertificateFor(ClusterPlan plan) => null;

    /// <summary>False leaves a wanted add-on as it is.</summary>
    public virtual bool CanInstall(ClusterScope scope) => true;

    /// <summary>
    /// Throws a <see cref="ConfigurationException"/> while the installed add-on must not be removed.
    /// </summary>
    public virtual Task GuardRemovalAsync(ClusterScope scope, KubernetesApi api) => Task.CompletedTask;

    /// <summary>
    /// The objects to apply. Those that <see cref="Render"/> lacks stay when the add-on is removed.
    /// </summary>
    public virtual Task<IReadOnlyList<JsonObject>> DesiredAsync(ClusterScope scope, KubernetesApi api) =>
        Task.FromResult(Render(scope.Plan, ReadSecrets(scope)));

    /// <summary>
    /// Precedes the change of an object of this kind, or without a kind the removal.
    /// Returns what it waits for.
    /// </summary>
    public virtual Task<string?> PrepareAsync(ClusterScope scope, KubernetesApi api, string? kind) =>
        Task.FromResult<string?>(null);

    public Dictionary<string, string> ReadSecrets(ClusterScope scope) =>
        Secrets.ToDictionary(
            secret => secret.Placeholder, secret => secret.Read(scope) ?? "", StringComparer.Ordinal);

    /// <summary>Secrets that are not given are empty.</summary>
    public IReadOnlyList<JsonObject> Render(
        ClusterPlan plan, IReadOnlyDictionary<string, string>? secrets = null)
    {
        var values = new AddOnValues(plan, secrets ?? new Dictionary<string, string>());
        var objects = Template.Fill(placeholder => ValueOf(placeholder, values));
        Adjust(objects, values);
        return objects;
    }

    /// <summary>The text of a placeholder that only this manifest has.</summary>
    protected virtual string? TextOf(string placeholder, AddOnValues values) => null;

    /// <summary>For changes that a placeholder cannot express.</summary>
    protected virtual void Adjust(List<JsonObject> objects, AddOnValues values)
    {
    }

    /// <summary>The placeholders {{certificate}} and {{key}}.</summary>
    protected IReadOnlyList<AddOnSecret> CertificateSecrets =>
    [
        new(AddOnManifests.Certificate, scope => IssuedFor(scope)?.Certificate),
        new(AddOnManifests.Key, scope => IssuedFor(scope)?.PrivateKey),
    ];

    private JsonValue ValueOf(string placeholder, AddOnValues values)
    {
        if (Secrets.Any(secret => secret.Placeholder == placeholder))
            return JsonValue.Create(
                Convert.ToBase64String(Encoding.UTF8.GetBytes(values.Secret(placeholder))));
        if (TextOf(placeholder, values) is { } text)
            return JsonValue.Create(text);
        return values.Common(placeholder)
            ?? throw new InvalidOperationException(
                $"The placeholder '{placeholder}' in {Name}.yaml has no value.");
    }

    /// <summary>
    /// A run that an earlier release began may have issued its certificates before the add-on needed one.
    /// </summary>
    private IssuedCertificate? IssuedFor(ClusterScope scope)
    {
        if (CertificateFor(scope.Plan) is not { } profile)
            return null;
        var held = scope.Secrets.Certificates(scope.Cluster, CertificateHolders.People);
        if (held.TryGetValue(profile.Id, out var certificate))
            return certificate;
        certificate = scope.Secrets.IssuerOf(scope.Cluster).Issue(profile);
        scope.Secrets.SaveCertificates(
            scope.Cluster,
            CertificateHolders.People,
            held.Append(new(profile.Id, certificate)).ToDictionary());
        return certificate;
    }
}

/// <summary>The placeholder gets the value in Base64, as the data of a Secret needs it.</summary>
internal sealed record AddOnSecret(string Placeholder, Func<ClusterScope, string?> Read);
