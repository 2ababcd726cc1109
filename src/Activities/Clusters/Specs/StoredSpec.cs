using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>
/// The spec of an existing cluster: the user's text, completed with the values that the cluster got. Reading checks no rule and never
/// throws, so that no release can lock out a cluster.
/// </summary>
internal sealed class StoredSpec
{
    private readonly string _cluster;
    private readonly string _yaml;
    private readonly SpecDraft? _text;
    private readonly ResolvedValues _resolved = new(null);
    private readonly ClusterSpec _spec;
    private readonly bool _isUsable = true;
    private readonly string _writtenVersion;

    /// <summary>The version is the one that the cluster runs. If it is empty, that of the spec applies.</summary>
    public StoredSpec(string cluster, string specYaml, string? resolved, string version)
    {
        (_cluster, _yaml) = (cluster, specYaml);
        _text = ReadText(out var fault);
        try
        {
            _spec = Complete(new(resolved));
            _resolved = new(resolved);
            _isUsable = _text is not null || _resolved.HasValues;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or FormatException)
        {
            (_spec, _isUsable) = (Complete(_resolved), false);
            fault ??= "Its resolved values are damaged.";
        }

        _writtenVersion = _spec.Kubernetes.Version;
        _spec = version.Length == 0 ? _spec : Running(_spec, version);
        if (fault is null)
            return;
        var remedy = _isUsable
            ? $"The values that were applied last stay in use. `masterplan spec {cluster}` prints them; apply them"
            : "Apply its spec again";
        Problem = $"The stored spec cannot be read. {fault.TrimEnd('.')}. {remedy} with `masterplan bootstrap {cluster} --spec FILE`.";
    }

    /// <summary>Why the record cannot be read, with the remedy. Null for an intact one.</summary>
    public string? Problem { get; }

    /// <summary>Throws if the record is too damaged to work with.</summary>
    public ClusterSpec Spec => _isUsable ? _spec : throw Broken();

    /// <summary>Good enough to compare a new spec with. Null if nothing is readable.</summary>
    public ClusterSpec? LastKnown => _isUsable || _text is not null ? _spec : null;

    public static string? SupportWarning(string cluster, string version) =>
        KubernetesVersion.TryParse(version, out var running) && SupportedVersions.HasDropped(running)
            ? $"Kubernetes {running} is past its support; this release supports {SupportedVersions.Range}. "
                + $"Upgrade with `masterplan upgrade {cluster} --to v1.{running.Minor + 1}.PATCH`."
            : null;

    /// <summary>What this release would refuse in a new spec.</summary>
    public IReadOnlyList<string> Warnings()
    {
        var support = SupportWarning(_cluster, _spec.Kubernetes.Version);
        var others = Faults().Where(fault => support is null || fault.Path != SpecField.Kubernetes)
            .Select(fault => $"The stored spec stays in use, but this release would refuse it for a new cluster. {fault}");
        return support is null ? [.. others] : [support, .. others];
    }

    public IReadOnlyList<NewerDefault> NewerDefaults() => _isUsable ? NewerDefault.Find(_spec, IsWritten) : [];

    /// <summary>The unsafe values that the user has not chosen by writing them.</summary>
    internal IReadOnlyList<Exposure> Exposures(bool isRehearsal)
    {
        if (!_isUsable)
            return [];

        var written = SpecField.AllOf(_spec).Where(IsWritten).Select(field => field.Path);
        return [.. Exposure.Of(_spec, isRehearsal).ExceptBy(written, exposure => exposure.Field)];
    }

    /// <summary>The user's text with the version that the cluster runs, or every value if the text is unreadable.</summary>
    public string ToYaml() =>
        _text is null ? ToResolvedYaml() : SpecEditor.WithKubernetesVersion(_yaml, _spec.Kubernetes.Version);

    public string ToResolvedYaml() => SpecWriter.Write(Spec);

    /// <summary>Throws unless the text can be edited and applied again.</summary>
    public string EditableYaml() => Problem is null ? _yaml : throw Broken();

    /// <summary>The same text with the same values.</summary>
    public ResolvedSpec Keep() => Record(_yaml, Spec, IsWritten);

    /// <summary>Completes a new text with the cluster's own defaults, without a check.</summary>
    public ResolvedSpec Replace(string yaml) =>
        Resolve(yaml, ClusterSpecReader.Bind(yaml, _cluster, isStored: true), adoptsDefaults: false);

    /// <summary>Like <see cref="Replace"/>, but refuses every fault that the stored spec does not have already.</summary>
    public ResolvedSpec Revise(string yaml, bool adoptsDefaults, bool citesLines = true)
    {
        var draft = ClusterSpecReader.Bind(yaml, _cluster, isStored: yaml == _yaml);
        if (!citesLines)
            draft = draft with { Lines = [] };

        var next = Resolve(yaml, draft, adoptsDefaults);
        var before = SpecField.AllOf(_spec).Select(field => (field.Key, field.Text)).ToHashSet();
        var changed = SpecField.AllOf(next.Spec).Where(field => !before.Contains((field.Key, field.Text))).ToList();
        var tolerated = Faults().ToHashSet();
        var broken = ClusterSpecRules.Check(next.Spec)
            .Where(fault => !tolerated.Contains(fault) || changed.Exists(field => Overlap(field.Path, fault.Path)));
        draft.Refuse(_cluster, [.. draft.Faults.Except(tolerated)], broken);
        return next;
    }

    private static bool Overlap(string path, string other) =>
        path.StartsWith(other, StringComparison.Ordinal) || other.StartsWith(path, StringComparison.Ordinal);

    private static ClusterSpec Running(ClusterSpec spec, string version) =>
        spec with { Kubernetes = spec.Kubernetes with { Version = version } };

    private ConfigurationException Broken() => new($"Cluster '{_cluster}' is broken", "", Problem!);

    private IEnumerable<ConfigurationFault> Faults() => LastKnown is null ? [] : [.. _text?.Faults ?? [], .. ClusterSpecRules.Check(_spec)];

    private bool IsWritten(SpecField field) => _text?.Written.Contains(field.Path) ?? _resolved.WasWritten(field);

    /// <summary>Fields that this release does not know are ignored. Other faults make the text unreadable.</summary>
    private SpecDraft? ReadText(out string? fault)
    {
        try
        {
            var draft = ClusterSpecReader.Bind(_yaml, _cluster, isStored: true);
            fault = draft.Faults.FirstOrDefault(found => found.Path != "name" && IsKnownPath(draft.Spec, FieldOf(found.Path)))?.ToString();
            return fault is null ? draft : null;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            fault = exception.Message;
            return null;
        }
    }

    /// <summary>Without the index of an item or the key of an entry.</summary>
    private static string FieldOf(string path) => path.EndsWith(']') && path.LastIndexOf('[') is >= 0 and var end ? path[..end] : path;

    private static bool IsKnownPath(ClusterSpec spec, string path) => path is "" or SpecField.Pools
        || SpecField.AllOf(spec).Exists(field => $"{field.Path}.".StartsWith($"{path}.", StringComparison.Ordinal));

    private ClusterSpec Complete(ResolvedValues resolved)
    {
        var spec = (_text?.Spec ?? new()) with { Name = _cluster };
        if (_text?.Written.Contains(SpecField.Pools) != true)
            spec = spec with { WorkerPools = [.. resolved.Pools.Select(name => new WorkerPoolSpec { Name = name })] };
        IReadOnlyList<HookSpec> stored = [];
        foreach (var field in SpecField.AllOf(spec))
        {
            // Reading the default too finds all damage now.
            var (value, _) = (resolved.ValueOf(field), resolved.DefaultOf(field));
            if (_text?.Written.Contains(field.Path) != true)
                field.Set(value);
            else
                KeyOrder.Keep(field, value);
            if (value is IReadOnlyList<HookSpec> hooks)
                stored = hooks;
        }

        return HookSpec.WithEvents(spec, stored);
    }

    private ResolvedSpec Resolve(string yaml, SpecDraft draft, bool adoptsDefaults)
    {
        var spec = draft.Spec with { Name = _cluster };
        var omitted = SpecField.AllOf(spec).Zip(DefaultsFor(spec)).Where(pair => !IsNamed(pair.First))
            .Select(pair => (Field: pair.First, Own: pair.Second.Value, OfRelease: pair.First.Value)).ToList();
        foreach (var (field, own, _) in omitted)
            field.Set(own);
        var adopted = adoptsDefaults ? NewerDefault.Find(Running(spec, _spec.Kubernetes.Version), IsNamed) : [];
        var offers = SpecField.OffersFor(spec);
        foreach (var (field, _, ofRelease) in omitted)
        {
            if (field.IsUsedBy(spec) && !field.IsUsedBy(_spec) && LastKnown is not null)
                field.Set(ofRelease);
            else if (adopted.Any(newer => newer.IsAdoptable && newer.Field == field.Key))
                field.Set(offers.First(offer => offer.Key == field.Key).Value);
        }

        var current = SpecField.AllOf(_spec).ToLookup(field => field.Key, StringComparer.Ordinal);
        foreach (var field in SpecField.AllOf(spec))
        {
            if (current[field.Key].FirstOrDefault() is { } held)
                KeyOrder.Keep(field, held.Value);
        }

        // Files from before an upgrade stay valid.
        if (spec.Kubernetes.Version == _writtenVersion || spec.Kubernetes.Version == _resolved.FirstVersion || LastKnown is null)
            spec = Running(spec, _spec.Kubernetes.Version);
        return Record(yaml, HookSpec.WithEvents(spec, _spec.Hooks), IsNamed);

        bool IsNamed(SpecField field) => draft.Written.Contains(field.Path);
    }

    /// <summary>The value of each field if a text leaves it out. A new pool gets the defaults of this release.</summary>
    private List<SpecField> DefaultsFor(ClusterSpec spec)
    {
        var current = SpecField.AllOf(_spec).ToLookup(field => field.Key, StringComparer.Ordinal);
        var defaults = SpecField.DefaultsOf(spec);
        foreach (var field in defaults)
            if (current[field.Key].FirstOrDefault() is { } held)
                field.Set(IsWritten(held) && !held.IsVersion ? _resolved.DefaultOf(field) : held.Value);
        return defaults;
    }

    private ResolvedSpec Record(string yaml, ClusterSpec spec, Func<SpecField, bool> isWritten)
    {
        var firstVersion = _resolved.FirstVersion ?? _writtenVersion;
        var resolved = ResolvedValues.Write(spec, firstVersion, DefaultsFor(spec).Where(isWritten));
        return new(yaml, spec, resolved);
    }
}
