using System.Text.RegularExpressions;
using Masterplan.Activities.Backups.Drills;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Undeletion;

/// <summary>The objects have commas between them. Without any, it asks for the whole namespace. Each part may be empty.</summary>
internal sealed partial record UndeleteRequest(string Namespace, string Objects, string Backup)
{
    /// <summary>The claims that go back to the backup's data, with commas between them.</summary>
    public string RevertClaims { get; init; } = "";

    /// <summary>The cluster that took the backup.</summary>
    public string From { get; init; } = "";

    /// <summary>The address of the bucket that has the backup.</summary>
    public string Bucket { get; init; } = "";

    public string[] Reverted => Split(RevertClaims);

    public IEnumerable<ObjectName> Names => Words.Select(ObjectName.Parse)
        .OfType<ObjectName>()
        .Union(Reverted.Select(claim => new ObjectName("persistentvolumeclaim", claim)));

    private string[] Words => Split(Objects);

    public string SourceFor(string cluster) => From.Length > 0 ? From : cluster;

    /// <summary>A bucket may have the backups of another cluster with the same name.</summary>
    public bool IsForeign(string cluster) => SourceFor(cluster) != cluster || Bucket.Length > 0;

    public IEnumerable<ConfigurationFault> FaultsOfSource(string cluster)
    {
        if (From.Length > 0 && !Label().IsMatch(From))
            yield return new("from", $"'{From}' is not a cluster's name.");
        if (Bucket.Length > 0 && BucketAddress.Parse(Bucket) is null)
            yield return new("bucket", "It is not an address such as https://sos-ch-dk-2.exo.io/my-backups.");
        if (IsForeign(cluster) && Namespace == "kube-system" && Words.Length == 0)
            yield return new("namespace", "It has the other cluster's add-ons. Name single objects of it.");
    }

    public IEnumerable<ConfigurationFault> Faults()
    {
        if (Namespace.Length == 0 && Words.Length == 0)
            yield return new("namespace", "Name a namespace, or an object that has none.");
        if (Namespace.Length > 0 && !Label().IsMatch(Namespace))
            yield return new("namespace", $"'{Namespace}' is not a name of up to 63 lower-case letters, digits and dashes.");
        if (Objects.Length > 0 && Words.Length == 0)
            yield return new("objects", "It names no object. Leave it out to undelete the whole namespace.");
        foreach (var word in Words.Where(word => ObjectName.Parse(word) is null))
            yield return new("objects", $"'{word}' is not KIND/NAME, such as deployment/web.");
        if (RevertClaims.Length > 0 && (Reverted.Length == 0 || Namespace.Length == 0))
            yield return new("revertClaims", "Name a PVC, and its namespace.");
        foreach (var claim in Reverted.Where(claim => claim.Contains('/')))
            yield return new("revertClaims",
                $"'{claim}' is not a PVC's name. Leave out its kind and namespace.");
    }

    private static string[] Split(string list) =>
        list.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    [GeneratedRegex(@"\A[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\z")]
    private static partial Regex Label();
}

/// <summary>As kubectl writes it. The kind is singular, plural or short, and may have its group after a dot.</summary>
internal sealed record ObjectName(string Kind, string Name)
{
    public static ObjectName? Parse(string text) =>
        text.Split('/') is [{ Length: > 0 } kind, { Length: > 0 } name] ? new(kind.ToLowerInvariant(), name) : null;

    public static ObjectName Of(ApiResource resource, string name) =>
        new($"{resource.Kind.ToLowerInvariant()}.{resource.Group}".TrimEnd('.'), name);

    public bool Matches(ApiResource resource, string name)
    {
        var parts = Kind.Split('.', 2);
        string[] words = [resource.Plural, resource.Kind.ToLowerInvariant(), .. resource.ShortNames.Split(',')];
        return name == Name && words.Contains(parts[0]) && (parts.Length == 1 || parts[1] == resource.Group);
    }

    public override string ToString() => $"{Kind}/{Name}";
}
