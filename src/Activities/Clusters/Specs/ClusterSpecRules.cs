using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

internal static class ClusterSpecRules
{
    /// <summary>Kubernetes supports no larger cluster.</summary>
    private const int MostWorkers = 5000;

    /// <summary>.NET searches the whole text again for the end of each one.</summary>
    private const int MostCertificates = 200;

    private static readonly Regex NamePattern = new(@"^[a-z]([a-z0-9-]{0,38}[a-z0-9])?\z");
    private static readonly Regex BucketPattern = new(@"^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]\z");
    private static readonly Regex DnsNamePattern =
        new(@"^(?=.{1,253}\z)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*\z");
    private static readonly Regex PartVersionPattern = new(@"^v[0-9]{1,4}\.[0-9]{1,4}\.[0-9]{1,4}(-[a-z0-9.]{1,20})?\z");
    private static readonly Regex OperatingSystemVersionPattern = new(@"^[0-9]{1,6}\.[0-9]{1,4}\.[0-9]{1,4}\z");
    private static readonly Regex InstanceTypePattern = new(@"^([a-z0-9]+\.)?[a-z0-9-]+\z");
    private static readonly Regex RegistryPattern = new(@"^[a-z0-9.-]+(:[0-9]+)?\z");
    private static readonly Regex PoolNamePattern = new(@"^[a-z][a-z0-9]{0,19}\z");
    private static readonly Regex ReservedLabelPattern = new(@"^(masterplan/pool|topology\.kubernetes\.io/(zone|region)"
        + @"|node-role\.kubernetes\.io/(control-plane|worker)|kubernetes\.io/(hostname|os|arch))\z");
    private static readonly Regex ImagePattern =
        new(@"^[a-z0-9][a-z0-9.:-]{0,252}(/[a-z0-9._-]{1,128}){1,8}(:[A-Za-z0-9._-]{1,128})?(@sha256:[0-9a-f]{64})?\z");
    private static readonly Regex Md5Pattern = new(@"^[0-9a-fA-F]{32}\z");
    private static readonly Regex Sha512Pattern = new(@"^[0-9a-fA-F]{128}\z");
    private static readonly Regex HostAndPortPattern = new(@"^([A-Za-z0-9_.-]{1,253}|\[[0-9A-Fa-f:.]{2,45}\]):[0-9]{1,5}\z");

    /// <summary>A field with a control character is reported for that alone.</summary>
    public static IEnumerable<ConfigurationFault> Check(ClusterSpec spec)
    {
        var hidden = ControlCharacters.FaultsOf(spec).ToList();
        var reported = hidden.Select(fault => fault.Path).ToHashSet(StringComparer.Ordinal);
        return [.. hidden, .. Values(spec).Where(fault => !reported.Contains(fault.Path))];
    }

    private static IEnumerable<ConfigurationFault> Values(ClusterSpec spec) =>
        [.. Names(spec), .. Pools(spec), .. Versions(spec), .. PartVersions(spec), .. NetworkRules.Faults(spec), .. Texts(spec),
            .. Marks(spec), .. SignIn(spec), .. TokenIssuers.Faults(spec), .. Windows(spec), .. Backups(spec), .. Images(spec),
            .. ApplicationRules.Faults(spec),
            .. spec.Repair.Faults(),
            .. spec.Kubernetes.FaultsOfSoak(),
            .. BackupHistoryRules.Faults(spec.Backup),
            .. VolumeBackupSpec.FaultsOf(spec),
            .. HealthRules.Faults(spec),
            .. TriggerRules.Faults(spec.Triggers),
            .. HookRules.Faults(spec),
            .. FirewallRules.Faults(spec), .. SettingsRules.Faults(spec), .. spec.Kubernetes.PodSecurity.Faults()];

    /// <summary>With the port, if it has one.</summary>
    public static bool IsRegistry(string host) => RegistryPattern.IsMatch(host);

    private static IEnumerable<ConfigurationFault> Names(ClusterSpec spec)
    {
        if (!NamePattern.IsMatch(spec.Name))
            yield return new("name", $"'{spec.Name}' is not a valid cluster name: use 1 to "
                + "40 lower-case letters, digits and dashes, starting with a letter and not ending with a dash (the cloud refuses '_').");
        if (!NamePattern.IsMatch(spec.Zone))
            yield return new("zone", $"'{spec.Zone}' is not a zone's name; one is ch-gva-2.");
        if (!DnsNamePattern.IsMatch(spec.Kubernetes.ClusterDomain))
            yield return new("kubernetes.clusterDomain", $"'{spec.Kubernetes.ClusterDomain}' is not a DNS domain; one is cluster.local.");
        if (spec.Kubernetes.EndpointName.Length > 0 && !DnsNamePattern.IsMatch(spec.Kubernetes.EndpointName))
            yield return new("kubernetes.endpointName",
                $"'{spec.Kubernetes.EndpointName}' is not a DNS name; write it as api.example.org, without port.");
    }

    private static IEnumerable<ConfigurationFault> Pools(ClusterSpec spec)
    {
        if (spec.Masters.Count is not (1 or 3 or 5))
            yield return new("masters.count",
                $"{spec.Masters.Count} masters are not possible: etcd needs an odd number for its majority. Use 1, 3 or 5.");
        foreach (var (path, _, pool) in spec.PoolsOfWorkers())
        {
            if (pool.Skip.Any(number => number < 1) || pool.Skip.Distinct().Count() < pool.Skip.Count)
                yield return new($"{path}.skip", $"'{string.Join(", ", pool.Skip)}' are not different numbers from 1.");
            if (pool.Autoscale.Min < 0 || pool.Autoscale.Max > 1000 || pool.Autoscale.Min > pool.Autoscale.Max)
                yield return new($"{path}.autoscale",
                    $"{pool.Autoscale.Min} to {pool.Autoscale.Max} workers are not possible; use 0 to 1000.");
            else if (pool.Autoscale.IsOn() && spec.AddOns.Autoscaler.Length == 0)
                yield return new($"{path}.autoscale",
                    "Limits need addOns.autoscaler, the address at which pods reach Masterplan's server.");
            if (!pool.PublicAddress && spec.Network.Private.Length == 0)
                yield return new($"{path}.publicAddress",
                    "Workers without public addresses need a private network. Write its name into network.private.");
            if (!pool.PublicAddress && pool.DiskGib < 13)
                yield return new($"{path}.diskGib", "The image of workers without public addresses needs 13 GiB or more.");
        }

        if (spec.PoolsOfWorkers().Sum(pool => Math.Clamp(pool.Pool.LargestSize(), 0, 1000)) is > MostWorkers and var total)
            yield return new("workerPools", $"The pools have up to {total} workers together; a cluster may have {MostWorkers}.");
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (path, name, pool) in spec.Pools())
        {
            if (!PoolNamePattern.IsMatch(name))
                yield return new($"{path}.name",
                    $"'{name}' is not a valid pool name: use 1 to 20 lower-case letters and digits, starting with a letter.");
            else if (!names.Add(name))
                yield return new($"{path}.name", $"Another pool is called '{name}' too.");
            if (pool != spec.Masters && pool.Count is < 0 or > 1000)
                yield return new($"{path}.count", $"{pool.Count} workers are not possible; use 0 to 1000.");
            if (pool.DiskGib is < 10 or > 51200)
                yield return new($"{path}.diskGib", $"{pool.DiskGib} GiB are not possible; use 10 to 51200.");
            if (!InstanceTypePattern.IsMatch(pool.InstanceType))
                yield return new($"{path}.instanceType", $"'{pool.InstanceType}' is not an instance type; one is standard.medium.");
        }
    }

    private static IEnumerable<ConfigurationFault> Marks(ClusterSpec spec)
    {
        foreach (var (path, _, pool) in spec.Pools())
        {
            foreach (var key in pool.Labels.Keys.Where(key => ReservedLabelPattern.IsMatch(key)))
                yield return new($"{path}.labels", $"Masterplan or the kubelet sets '{key}'. Choose another label.");
            foreach (var (key, value) in pool.Labels.Where(label => !NodeTaint.IsKey(label.Key) || !NodeTaint.IsValue(label.Value)))
                yield return new($"{path}.labels", $"Kubernetes does not take '{key}: {value}' as a label.");
            foreach (var text in pool.Taints.Where(
                text => NodeTaint.Parse(text) is not { } taint || !NodeTaint.IsKey(taint.Key) || !NodeTaint.IsValue(taint.Value)))
                yield return new($"{path}.taints",
                    $"'{text}' is not a taint; one is gpu=true:NoSchedule, with NoSchedule, PreferNoSchedule or NoExecute.");
            foreach (var same in pool.Taints.Select(NodeTaint.Parse).OfType<NodeTaint>().CountBy(taint => taint.Id))
                if (same.Value > 1)
                    yield return new($"{path}.taints", $"Several taints have the key and effect '{same.Key}'. Keep one.");
        }
    }

    private static IEnumerable<ConfigurationFault> Versions(ClusterSpec spec)
    {
        if (spec.SettingsVersion is < 1 or > SettingsVersions.Newest)
            yield return new("settingsVersion", $"{spec.SettingsVersion} is not known; use 1 to {SettingsVersions.Newest}.");
        if (spec.OperatingSystem.BootMode is not ("uefi" or "legacy"))
            yield return new("operatingSystem.bootMode", $"'{spec.OperatingSystem.BootMode}' is not a boot mode; use uefi or legacy.");
        if (!KubernetesVersion.TryParse(spec.Kubernetes.Version, out var kubernetes))
            yield return new("kubernetes.version",
                $"'{spec.Kubernetes.Version}' is not a version; write it as {Pins.Kubernetes}.");
        else if (!SupportedVersions.Has(kubernetes))
            yield return new("kubernetes.version", $"{kubernetes} is not supported; use {SupportedVersions.Range}.");
        if (!KubernetesVersion.TryParse(spec.Etcd.Version, out var etcd))
            yield return new("etcd.version", $"'{spec.Etcd.Version}' is not a version; write it as {Pins.Etcd}.");
        else if (SupportedVersions.EtcdFor(kubernetes) is var minors && !(etcd.Major == 3 && minors.Contains(etcd.Minor)))
            yield return new("etcd.version", $"{etcd} does not fit "
                + $"Kubernetes {spec.Kubernetes.Version}; use {string.Join(" or ", minors.Select(minor => $"v3.{minor}.x"))}.");
    }

    /// <summary>These versions become parts of addresses and names.</summary>
    private static IEnumerable<ConfigurationFault> PartVersions(ClusterSpec spec)
    {
        foreach (var (path, version, example) in new[]
        {
            ("network.flannelVersion", spec.Network.FlannelVersion, Pins.Flannel),
            ("network.cniPluginsVersion", spec.Network.CniPluginsVersion, Pins.CniPlugins),
            ("network.flannelCniPluginVersion", spec.Network.FlannelCniPluginVersion, Pins.FlannelCniPlugin),
        })
        {
            if (!PartVersionPattern.IsMatch(version))
                yield return new(path, $"'{version}' is not a version; write it as {example}.");
        }

        if (!OperatingSystemVersionPattern.IsMatch(spec.OperatingSystem.Version))
            yield return new("operatingSystem.version",
                $"'{spec.OperatingSystem.Version}' is not a version; write it as {Pins.Flatcar}.");
    }

    /// <summary>Images become parts of manifests and of containerd's configuration.</summary>
    private static IEnumerable<ConfigurationFault> Images(ClusterSpec spec) =>
        from field in SpecField.AllOf(spec)
        where field.IsImage && !ImagePattern.IsMatch(field.Text)
        select new ConfigurationFault(field.Path, $"'{field.Text}' is not an image with its registry; one is {Pins.Pause}.");

    private static IEnumerable<ConfigurationFault> Texts(ClusterSpec spec)
    {
        if (spec.Network.Plugin is not ("flannel" or "cilium"))
            yield return new("network.plugin", $"'{spec.Network.Plugin}' is not known; use flannel or cilium.");
        if (spec.Network.Plugin == "cilium" && !spec.AddOns.NetworkPolicies)
            yield return new("addOns.networkPolicies", "Cilium always enforces network policies; leave this member out.");
        foreach (var fault in IngressRules.Faults(spec))
            yield return fault;
        if (spec.AddOns.Autoscaler is { Length: > 0 } server && !IsHostAndPort(server))
            yield return new("addOns.autoscaler", $"'{server}' is not a host and its port; one is masterplan.example.org:8443.");
        if (spec.OperatingSystem.ImageMd5.Length > 0 && !Md5Pattern.IsMatch(spec.OperatingSystem.ImageMd5))
            yield return new("operatingSystem.imageMd5", "Expected 32 hexadecimal digits.");
        foreach (var (path, text) in new[] { ("artifacts.mirror", spec.Artifacts.Mirror), ("operatingSystem.imageUrl",
            spec.OperatingSystem.ImageUrl) })
        {
            if (text.Length == 0)
                continue;
            if (!(Uri.TryCreate(text, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https"))
                yield return new(path, $"'{text}' is not an http or https address.");
            else if (uri.UserInfo.Length > 0)
                yield return new(
                    path,
                    "It has a user or password in it, which every node and every reader of the spec would see. "
                    + "Leave them out. `masterplan registry-login` stores those of a mirror.");
        }

        foreach (var (registry, mirror) in spec.Artifacts.Registries)
        {
            if (!(IsRegistry(registry) || registry == ArtifactsSpec.OtherRegistries)
                || !(Uri.TryCreate(mirror, UriKind.Absolute, out var address)
                    && address is { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" })
                || mirror.Contains('"', StringComparison.Ordinal))
                yield return new("artifacts.registries", $"'{registry}: {mirror}' "
                    + "is not a registry's host with the http or https address of its mirror, without user and query.");
        }

        foreach (var url in spec.Artifacts.Checksums.Where(pair => !Sha512Pattern.IsMatch(pair.Value)).Select(pair => pair.Key))
            yield return new($"artifacts.checksums['{url}']", "Expected the 128 hexadecimal digits of a SHA-512.");
    }

    private static bool IsHostAndPort(string text) =>
        HostAndPortPattern.IsMatch(text) && Uri.TryCreate($"https://{text}", UriKind.Absolute, out var address)
        && address.Port > 0 && text.Equals($"{address.Host}:{address.Port}", StringComparison.OrdinalIgnoreCase);

    private static IEnumerable<ConfigurationFault> SignIn(ClusterSpec spec)
    {
        var oidc = spec.Access.Oidc;
        if (oidc.Issuer.Length > 0 && !(Uri.TryCreate(oidc.Issuer, UriKind.Absolute, out var issuer)
            && issuer is { Scheme: "https", Query: "", Fragment: "", UserInfo: "" }))
            yield return new("access.oidc.issuer", $"'{oidc.Issuer}' is not an https address without query; API servers take no other.");
        if (oidc.Issuer.Length > 0 != oidc.ClientId.Length > 0)
            yield return new("access.oidc.clientId", "The issuer and the client id belong together; one of them is missing.");
        if (oidc.CertificateAuthority.Length > 0 && !AreCertificates(oidc.CertificateAuthority))
            yield return new("access.oidc.certificateAuthority", "Expected certificates in PEM format, without a private key.");
        foreach (var (path, text) in new[] { ("clientId", oidc.ClientId), ("usernameClaim", oidc.UsernameClaim), ("groupsClaim",
            oidc.GroupsClaim), ("issuer", oidc.Issuer) })
        {
            if (text.Any(character => character is '\'' or ' ' || char.IsControl(character)))
                yield return new($"access.oidc.{path}", $"'{text}' has a space or a quote in it.");
            else if (text.Length == 0 && path is "usernameClaim" or "groupsClaim")
                yield return new($"access.oidc.{path}", "It is empty. Name a claim, or leave this member out.");
        }
    }

    private static bool AreCertificates(string pem)
    {
        if (Regex.Count(pem, "-----BEGIN") > MostCertificates)
            return false;
        try
        {
            var found = new X509Certificate2Collection();
            found.ImportFromPem(pem);
            // .NET also reads PEM whose lines YAML has folded. API servers do not.
            return found.Count > 0 && found.Count == Regex.Count(pem, "-----BEGIN")
                && found.Count == Regex.Count(pem, @"(?m)^-----BEGIN CERTIFICATE-----\r?$");
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    private static IEnumerable<ConfigurationFault> Windows(ClusterSpec spec)
    {
        if (!TimeZoneInfo.TryFindSystemTimeZoneById(spec.Maintenance.TimeZone, out _))
            yield return new("maintenance.timeZone", $"'{spec.Maintenance.TimeZone}' is not a time zone; one is Europe/Zurich.");
        if (spec.Maintenance.MaxUnavailable is < 1 or > 100)
            yield return new("maintenance.maxUnavailable", $"{spec.Maintenance.MaxUnavailable} workers are not possible; use 1 to 100.");
        if (spec.Maintenance.MaxSurge is < 0 or > 100)
            yield return new("maintenance.maxSurge", $"{spec.Maintenance.MaxSurge} surge nodes are not possible; use 0 to 100.");
        if (spec.Maintenance.ExtraReplicaMinutes is < 1 or > 45)
            yield return new("maintenance.extraReplicaMinutes",
                $"{spec.Maintenance.ExtraReplicaMinutes} minutes are not possible; use 1 to 45.");
        foreach (var (path, window) in new[] { ("maintenance.masters", spec.Maintenance.Masters), ("maintenance.workers",
            spec.Maintenance.Workers) })
        {
            if (!TimeOnly.TryParseExact(window.Start, "HH:mm", CultureInfo.InvariantCulture, DateTimeStyles.None, out _))
                yield return new($"{path}.start", $"'{window.Start}' is not a time of day; write it as 04:00.");
            if (window.Minutes is < 15 or > 1440)
                yield return new($"{path}.minutes", $"{window.Minutes} minutes are not possible; use 15 to 1440.");
        }

        foreach (var fault in MaintenanceCalendar.Faults(spec.Maintenance))
            yield return fault;
    }

    private static IEnumerable<ConfigurationFault> Backups(ClusterSpec spec)
    {
        if (spec.Backup.EveryHours is < 0 or > 720)
            yield return new("backup.everyHours", $"{spec.Backup.EveryHours} hours are not possible; use 0 (never by schedule) to 720.");
        if (spec.Backup.Keep is < 1 or > 100)
            yield return new("backup.keep", $"{spec.Backup.Keep} backups are not possible; use 1 to 100.");
        if (spec.Backup.Bucket.Length > 0 && !BucketPattern.IsMatch(spec.Backup.Bucket))
            yield return new("backup.bucket",
                $"'{spec.Backup.Bucket}' is not a valid bucket name: use 3 to 63 lower-case letters, digits, dots and dashes.");
        if (spec.Backup.Endpoint.Length > 0
            && !(Uri.TryCreate(spec.Backup.Endpoint, UriKind.Absolute, out var endpoint)
                && endpoint is { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/", Fragment: "" }))
            yield return new("backup.endpoint", "It is not an http or https address without user and path; one is https://s3.example.org.");
    }
}
