using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Events;

namespace Masterplan.Simulator.Aiming;

/// <summary>Starts a workflow that belongs to no operation, with inputs that give it work.</summary>
internal sealed partial class OwnWorkflow(ParsedFile file, ClusterSpec? given)
{
    private const int DaysUntilRenewal = 330;

    private static readonly string[] Clusters = ["cluster", "staging", "production"];
    private static readonly string[] Durations = ["watch", "soak", "duration", "timeout", "delay"];

    private static HttpRequestData EmptyRequest => new() { Id = "simulated", Method = "POST", Path = "/" };

    public Exercise ExerciseAmong(IEnumerable<ParsedFile> all)
    {
        var named = ClusterSteps.Named(file.Document["root"]).FirstOrDefault();
        var asks = HasStep("Masterplan.WaitForApproval");
        Hazard[] hazards = [BadChange.Spreading, HostHazards.Cancel];
        return new(file.Id, [file.Id], StartAsync)
        {
            Masters = given?.Masters.Count ?? 3,
            Adjust = spec => (given ?? ForCannedNodes(spec with { Name = named ?? spec.Name })) with { Triggers = [] },
            PrepareAsync = AgeNodesAsync,
            Hazards = asks ? [.. hazards, HostHazards.Rejection] : hazards,
            IsLastResort = all.Where(other => other != file).SelectMany(other => other.Steps).Any(IsCall),
        };
    }

    public async Task StartAsync(Trial trial)
    {
        var (scene, services) = (trial.Scene, trial.Scene.Host.Services);
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        var workflow = await definitions.FindAsync(file.Id, VersionOptions.Published);

        // Only a parent may start an internal workflow. Without one, it never runs.
        if (workflow is not { IsInternal: false })
            return;
        var texts =
            OwnInputs.Of(workflow).ToDictionary(input => $"{input["name"]}", input => ValueOf(input, scene));
        var faults = new List<ConfigurationFault>();
        var values = OwnInputs.Convert(workflow, trial.Inputs.UnionBy(texts, input => input.Key).ToDictionary(), faults);
        if (faults.Exists(fault => trial.Inputs.ContainsKey(fault.Path)))
            throw OwnInputs.Refusal(workflow, faults);
        if (OwnInputs.HasCluster(workflow))
            values[RunInput.ClusterName] = scene.Name;
        var request = new StartRequest(file.Id)
        {
            Input = RuntimeJson.Deserialize<Dictionary<string, object?>>(values.ToJsonString())!,
            CorrelationId = scene.Name,
            TriggerActivityId = References.Text(Entry()?["id"]),
        };
        request.Input[Answer.AcceptLosses.Name] = true;
        if ($"{Entry()?["type"]}" == "Elsa.HttpEndpoint")
            request.Input[HttpRequestData.InputKey] = EmptyRequest;
        if (HasStep("Masterplan.RebootNode"))
            MachineEvents.UpdateOperatingSystem(scene);
        var run = await scene.Host.StartRunAsync(request);
        scene.Terminal.Announce(new(["run", file.Id, scene.Name], file.Id, ExitCodes.Success) { Run = run });
        trial.Record("run", $"A person starts {file.Id} with {values.ToJsonString()}.");
    }

    /// <summary>Results for demo-worker-3 need a cluster 'demo' with three workers.</summary>
    private ClusterSpec ForCannedNodes(ClusterSpec spec)
    {
        var results = file.Canned.Cases.SelectMany(one => one.Results).Concat(file.Canned.Usual);
        foreach (var worker in results.Select(result => Worker().Match(result.Node ?? "")).Where(match => match.Success))
        {
            var count = Math.Max(spec.Workers.Count, int.Parse(worker.Groups["number"].Value, CultureInfo.InvariantCulture));
            var name = worker.Groups["cluster"] is { Success: true } cluster ? cluster.Value : spec.Name;
            spec = spec with { Name = name, Workers = spec.Workers with { Count = count } };
        }

        return spec;
    }

    [GeneratedRegex("^((?<cluster>[a-z][a-z0-9-]*)-)?worker-(?<number>[0-9])$")]
    private static partial Regex Worker();

    private bool IsCall(JsonObject step)
    {
        var called = step["workflowDefinitionId"];
        return (References.Text(called) ?? DefinitionNodes.Literal(called)) == file.Id;
    }

    private bool HasStep(string type) => file.Steps.Any(step => $"{step["type"]}" == type);

    /// <summary>A start by hand is preferred to an HTTP endpoint, whose request nobody knows.</summary>
    private JsonObject? Entry() => file.Steps
        .Where(DefinitionNodes.IsTrigger)
        .FirstOrDefault(step => $"{step["type"]}" != "Elsa.HttpEndpoint" || !HasStep("Elsa.Start"));

    /// <summary>A step that selects nodes by their age would find none in a new cluster.</summary>
    private async Task AgeNodesAsync(Trial trial)
    {
        var ages = file.Steps.Select(step => DefinitionNodes.Literal(step["olderThanDays"]));
        var days =
            ages.Max(age => int.TryParse(age, CultureInfo.InvariantCulture, out var number) ? number : 0);
        var scene = trial.Scene;
        var daysLeft = DaysUntilRenewal - scene.History.DayOf(scene.Now);
        if (days > 0)
            await trial.SleepAsync(scene.Now.AddDays(Math.Min(days, daysLeft) + 1));
    }

    /// <summary>That of the spec's trigger, the default, or a guess from the type and the name.</summary>
    private string ValueOf(JsonObject input, Scene scene)
    {
        var (name, type) = ($"{input["name"]}", $"{input["type"]}");
        var trigger = given?.Triggers
            .FirstOrDefault(one => one.Workflow == file.Id || one.Workflow == $"{file.Document["name"]}");
        if (trigger?.Inputs.GetValueOrDefault(name) is { } configured)
            return configured;
        if ($"{input["defaultValue"]}" is { Length: > 0 } standard)
            return standard;
        if (References.IsTrue(input["isArray"]) || type.EndsWith(']') || type.EndsWith('>'))
            return $"[\"{TextFor(name, scene)}\"]";
        return type switch
        {
            "Boolean" => "false",
            "Int32" or "Int64" or "Double" or "Single" or "Decimal" => $"{scene.Plan.Spec.Workers.Count + 1}",
            "TimeSpan" => "00:01:00",
            "ObjectDictionary" or "JsonObject" => "{}",
            _ => TextFor(name, scene),
        };
    }

    private static string TextFor(string name, Scene scene)
    {
        var node = scene.Plan.AllNodes.Last();
        return name switch
        {
            _ when Has("pool") => node.PoolName,
            _ when Has("master") => scene.Plan.Masters[^1].Name,
            _ when Has("node") || Has("worker") => node.Name,
            _ when Has("version") => $"{scene.Internet.Releases.Publish(scene.Version.Minor)}",
            _ when Has("namespace") => Workloads.Space,
            _ when Has("url") || Has("webhook") => "https://example.org/",
            _ when Clusters.Any(Has) => scene.Name,
            _ when Durations.Any(Has) => "00:01:00",
            _ => "simulated",
        };

        bool Has(string word) => name.Contains(word, StringComparison.OrdinalIgnoreCase);
    }
}
