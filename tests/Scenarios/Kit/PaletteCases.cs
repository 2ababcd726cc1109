using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Text.Json;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Scenarios.Kit;

/// <summary>The steps of the palette, each with the values that people would try.</summary>
internal static class PaletteCases
{
    private const string Nonsense = "nonsense";
    private const string ConfigMap = "{apiVersion: v1, kind: ConfigMap, metadata: {name: swept, namespace: default}}";

    /// <summary>By input, or by step and input. The first value is the ordinary one. An optional input also stays unset.</summary>
    private static readonly Dictionary<string, object[]> Values = new()
    {
        ["Node"] = ["demo-worker-1", "demo-master-1", "demo-wroker-1"],
        ["TargetVersion"] = ["v1.36.9", "v1.37.1", "v1.38.0", "v1.35.0", "1.37"],
        ["Backup"] = ["latest", Nonsense],
        ["Condition"] = ["Ready", Nonsense],
        ["Command"] = ["true"],
        ["Duration"] = ["1h", Nonsense],
        ["EtcdCluster"] = ["kubernetes", "infra", Nonsense],
        ["Group"] = ["demo-masters", Nonsense],
        ["Image"] = ["busybox:1"],
        ["Kind"] = ["ConfigMap", Nonsense],
        ["Leak"] = ["demo-worker-1"],
        ["Operation"] = ["cluster-backup", Nonsense],
        ["Programs"] = ["kube-apiserver", Nonsense],
        ["Revision"] = ["1000000", Nonsense],
        ["Stage"] = ["trust", "drop", Nonsense],
        ["Step"] = ["add", "use", "retire", Nonsense],
        ["Url"] = ["not an address"],
        ["ApplyObjects.Manifest"] = [ConfigMap, Nonsense],
        ["ChooseNewestData.Masters"] = [new[] { "demo-master-1" }],
        ["DeleteInstance.ForTeardown"] = [true],
        ["DeleteObjects.ObjectName"] = ["kube-root-ca.crt"],
        ["DrainNode.ForGood"] = [true],
        ["LowerWorkers.Nodes"] = [new[] { "demo-worker-2" }],
        ["MarkPendingDrains.Workers"] = [new[] { "demo-worker-1" }],
        ["PlanCluster.Spec"] = ["{masters: {count: 3}, workers: {count: 3}}", Nonsense],
        ["PlanCluster.Workers"] = [3, 1],
        ["PlanCluster.MoreWorkers"] = [1, -1],
        ["PushManifest.Manifest"] = ["kube-proxy", "kube-apiserver", "kubernetes-etcd", "coredns", Nonsense],
        ["RebootNode.Force"] = [true],
    };

    /// <summary>Each value of these inputs is tried with each value of the others among them.</summary>
    private static readonly string[] Crossed = ["Node", "TargetVersion", "Manifest"];

    public static Dictionary<string, Type> Steps { get; } = typeof(DurableActivity).Assembly.GetExportedTypes()
        .Where(type => type.IsSubclassOf(typeof(DurableActivity)) && !type.IsAbstract)
        .Where(type => type.GetCustomAttribute<BrowsableAttribute>()?.Browsable != false)
        .Where(type => !type.GetProperties().Any(property => property.IsDefined(typeof(PortAttribute))))
        .ToDictionary(type => type.Name);

    /// <summary>The ordinary case comes first. Each further case changes one input, or those that are crossed.</summary>
    public static IEnumerable<Dictionary<string, object>> Of(Type step)
    {
        var inputs = step.GetProperties().Where(IsOffered).ToDictionary(input => input.Name, input => ValuesOf(step, input));
        var required = step.GetProperties().Where(input => IsOffered(input) && input.IsDefined(typeof(RequiredAttribute)));
        var ordinary = required.ToDictionary(input => input.Name, input => inputs[input.Name][0]);

        List<Dictionary<string, object>> cases = [ordinary];
        foreach (var (name, values) in inputs.OrderByDescending(input => Crossed.Contains(input.Key)))
        {
            var bases = Crossed.Contains(name) ? cases.ToList() : [ordinary];
            cases.AddRange(bases.SelectMany(one => values.Select(value => new Dictionary<string, object>(one) { [name] = value })));
        }

        return cases
            .DistinctBy(Describe)
            .Select(one => one.ToDictionary(input => JsonNamingPolicy.CamelCase.ConvertName(input.Key), input => input.Value));
    }

    public static string Describe(Dictionary<string, object> inputs) => JsonSerializer.Serialize(inputs.OrderBy(input => input.Key).ToDictionary());

    private static bool IsOffered(PropertyInfo input) =>
        input.GetCustomAttribute<InputAttribute>() is { IsBrowsable: true } && input.DeclaringType != typeof(DurableActivity);

    private static object[] ValuesOf(Type step, PropertyInfo input)
    {
        if (Values.TryGetValue($"{step.Name}.{input.Name}", out var own))
            return own;

        var isRequired = input.IsDefined(typeof(RequiredAttribute));
        if (isRequired && input.GetCustomAttribute<InputAttribute>()!.Options is string[] options)
            return [.. options, Nonsense];

        if (input.PropertyType == typeof(Input<string>) && Values.TryGetValue(input.Name, out var shared))
            return shared;

        if (!isRequired)
            return [];

        var isNumber = input.PropertyType == typeof(Input<int>) || input.PropertyType == typeof(Input<int?>);
        return isNumber ? [1, 3, -1] : ["text"];
    }
}
