using System.Text;
using System.Text.Json.Nodes;
using Masterplan.Activities.Safeguards.Frames;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Server.Elsa.Descriptors;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Manual;

/// <summary>The steps of the three main workflows and of their phases, for workflows/README.md.</summary>
internal sealed class WorkflowOutline
{
    private static readonly string[] Main = ["cluster-bootstrap", "worker-add", "cluster-upgrade"];

    /// <summary>These are other operations, or phases that most runs leave out.</summary>
    private static readonly string[] Folded = ["bootstrap-replace-machines", "spares-launch", "spares-delete", "upgrade-soak"];

    private readonly Dictionary<string, string> _workflows = PathsByName("workflows", "*.json");
    private readonly Dictionary<string, string> _sources = PathsByName("src/Activities", "*.cs");
    private readonly StringBuilder _text = new();

    public static string Generate()
    {
        var outline = new WorkflowOutline();
        foreach (var id in Main)
        {
            var drawing = outline.Read(id);
            outline._text.Append($"## [{drawing.Document["name"]}]({outline._workflows[id]})\n\n{drawing.Document["description"]}\n\n");
            outline.List(id, depth: 0, listed: []);
            outline._text.Append('\n');
        }

        return outline._text.ToString();
    }

    private static Dictionary<string, string> PathsByName(string folder, string pattern) =>
        Directory.GetFiles(Repository.PathOf(folder), pattern, SearchOption.AllDirectories)
            .DistinctBy(Path.GetFileName)
            .ToDictionary(file => Path.GetFileNameWithoutExtension(file), file => Path.GetRelativePath(Repository.PathOf("workflows"), file));

    /// <summary>Each step comes after those that lead to it, unless they form a circle.</summary>
    private static IEnumerable<DrawnStep> InOrder(DrawnStep container)
    {
        var left = container.Children.ToList();
        while (left.Count > 0)
        {
            var next = left.Find(step => step.Previous.All(line => !left.Contains(line.Source))) ?? left[0];
            left.Remove(next);
            foreach (var step in InOrder(next).Prepend(next))
                yield return step;
        }
    }

    private static IEnumerable<string> SafeguardsOf(string id)
    {
        if (SafeguardRules.Operations.GetValueOrDefault(id) is { } operation)
        {
            (bool Applies, string Text)[] all =
            [
                (operation.LockPurpose is not null, "takes the disruption lock"),
                (operation.NotesBaseline, "records the baseline"),
                (operation.TestsNewNodes, "tests the new nodes at a gate"),
                (operation.MovesPods, "spreads the add-ons"),
                (operation.BacksUp, "takes a backup that is due"),
                (operation.UpdatesBucket, "updates the bucket"),
                (operation.WaitsForControlPlane, "waits for a healthy control plane"),
                (operation.TestsCluster, "tests the whole cluster at a gate"),
            ];
            return all.Where(one => one.Applies).Select(one => one.Text);
        }

        if (SafeguardRules.Turns.GetValueOrDefault(id) is not { } turn)
            return [];

        (bool Applies, string Text)[] ofTurn =
        [
            (true, "takes the disruption lock"),
            (turn.Quorum != QuorumRule.InBody, "waits until etcd can do without the node"),
            (turn.Drains, "drains it"),
            (turn.PassesGate, "tests it at a gate"),
            (turn.Uncordons, "uncordons it"),
        ];
        return ofTurn.Where(one => one.Applies).Select(one => one.Text);
    }

    private WorkflowDrawing Read(string id) => new(JsonNode.Parse(File.ReadAllText(Repository.PathOf("workflows", _workflows[id])))!.AsObject());

    private void List(string id, int depth, HashSet<string> listed)
    {
        var bullet = $"{new string(' ', 2 * depth)}- ";
        if (string.Join(", ", SafeguardsOf(id)) is [_, ..] safeguards)
            _text.Append($"{bullet}*Safeguards: {safeguards}.*\n");

        foreach (var step in InOrder(Read(id).Steps[0]))
        {
            if (step.Node["workflowDefinitionId"]?["expression"]?["value"]?.ToString() is { } child)
            {
                _text.Append($"{bullet}{step.Name}: [{child}]({_workflows[child]})\n");
                if (!Folded.Contains(child) && listed.Add(child))
                    List(child, depth + 1, listed);
            }
            else if (step.Type.Split('.') is ["Masterplan", var type])
            {
                var name = Palette.Six.Contains(type) ? $"**`{type}`**" : $"`{type}`";
                _text.Append($"{bullet}{step.Name}: [{name}]({_sources[type]})\n");
            }
        }
    }
}
