#if ELSA
using System.Text.RegularExpressions;
#endif

namespace Masterplan.Runtime.Authoring.Verdicts;

/// <summary>A step in the JSON of a definition, which is the same on our runtime and on Elsa.</summary>
internal sealed partial record DrawnStep(JsonObject Node)
{
    private static readonly string[] NoContent = ["metadata", "customProperties", "connections", "variables"];

    public string Id => $"{Node["id"]}";

    public string Type => $"{Node["type"]}";

    public string Name => GivenName ?? Id;

    public string? GivenName => Text(Member(Node["metadata"], "displayText")) ?? Text(Node["name"]);

    /// <summary>The connections that leave the step. In a sequence, <c>Done</c> leads to the next step.</summary>
    public IEnumerable<(string Port, DrawnStep Target)> Next => Container switch
    {
        { Type: "Elsa.Flowchart" } chart => NextIn(chart),
        { Type: "Elsa.Sequence" } sequence => sequence.Children
            .SkipWhile(step => step != this)
            .Take(1..2)
            .Select(step => (StepVerdict.Done, step)),
        _ => [],
    };

    /// <summary>The step's own expressions, each with the name of its input.</summary>
    public IEnumerable<(string Input, string Type, JsonNode Value)> Expressions =>
        from part in Parts
        where !IsStep(part.Value) && part.Value["value"] is not null
        let type = $"{part.Value["type"]}"
        let value = part.Value["value"]!
        select (part.Name, type, type is "JavaScript" or "CSharp" || part.Name == "script" ? WithoutComments($"{value}") : value);

    /// <summary>From the innermost to the root.</summary>
    public IEnumerable<DrawnStep> Containers => Container is { } inner ? inner.Containers.Prepend(inner) : [];

    /// <summary>No container takes over the failure of a clean-up.</summary>
    public bool HasPathForFailure =>
        Next.Any(next => next.Port == IMayFail.Port)
        || MayBeSwitchedOn("ContinuePastFailures")
        || (Container is { } container && container.Node["cleanUp"] != Node && container.HasPathForFailure);

    private DrawnStep? Container
    {
        get
        {
            var parent = Node.Parent;
            while (parent is not null && !IsStep(parent))
                parent = parent.Parent;
            return parent is JsonObject step ? new(step) : null;
        }
    }

    private IEnumerable<DrawnStep> Children =>
        Parts.Where(part => IsStep(part.Value)).Select(part => new DrawnStep(part.Value));

    public IEnumerable<DrawnStep> Tree => Children.SelectMany(child => child.Tree).Prepend(this);

    private IEnumerable<(string Name, JsonObject Value)> Parts =>
        from member in Node
        where !NoContent.Contains(member.Key)
        from part in TypedIn(member.Value)
        select (member.Key, part);

    public static JsonNode? Member(JsonNode? node, string name) => (node as JsonObject)?[name];

    /// <summary>Elsa may write a list as an object with <c>$values</c>.</summary>
    public static IEnumerable<JsonObject> Items(JsonNode? list) =>
        ((Member(list, "$values") ?? list) as JsonArray ?? []).OfType<JsonObject>();

    public JsonNode? Argument(string property) => Node[JsonNamingPolicy.CamelCase.ConvertName(property)];

    public DrawnStep? Find(string id) => Tree.FirstOrDefault(step => step.Id == id);

    public bool MayBeSwitchedOn(string input) =>
        $"{Member(Member(Argument(input), "expression"), "value")}" is not ("" or "false" or "False");

    /// <summary>The steps that can run after this one has taken <c>Done</c>.</summary>
    public HashSet<DrawnStep> Later(Func<DrawnStep, bool> endsAt)
    {
        var found = new HashSet<DrawnStep>();
        var entered = new HashSet<DrawnStep>();
        Leave(this, Next.Where(next => next.Port == StepVerdict.Done));
        return found;

        void Leave(DrawnStep step, IEnumerable<(string Port, DrawnStep Target)> ways)
        {
            foreach (var target in ways.Select(way => way.Target).Where(entered.Add))
            {
                found.UnionWith(target.Tree);
                if (!endsAt(target))
                    Leave(target, target.Next);
            }

            // A step with several ports may take one that leads nowhere.
            var continues = step.Next.Any(next => next.Port == StepVerdict.Done);
            if (continues || step.Container is not { } container)
                return;

            // The condition of a loop comes after its body too.
            if (container.Type == "Elsa.While")
                found.Add(container);
            Leave(container, container.Next);
        }
    }

    private IEnumerable<(string Port, DrawnStep Target)> NextIn(DrawnStep chart) =>
        from line in Items(chart.Node["connections"])
        where EndOf(line["source"]) == Id
        join target in chart.Children on EndOf(line["target"]) equals target.Id
        let port = Text(Member(line["source"], "port") ?? line["sourcePort"])
        select (port ?? StepVerdict.Done, target);

    private static JsonNode WithoutComments(string script) => StringOrComment().Replace(script, "${text}");

    [GeneratedRegex("""(?<text>\\.|(?<quote>["'`])(\\.|[^\\])*?\k<quote>)|//[^\n]*|/\*.*?\*/""", RegexOptions.Singleline)]
    private static partial Regex StringOrComment();

    private static string? EndOf(JsonNode? end) => Text(Member(end, "activity") ?? end);

    private static string? Text(JsonNode? node) => node is JsonValue && $"{node}" is [_, ..] text ? text : null;

    private static bool IsStep(JsonNode node) => Member(node, "id") is not null && Member(node, "type") is not null;

    /// <summary>Steps and expressions are the objects that have a type.</summary>
    private static IEnumerable<JsonObject> TypedIn(JsonNode? node) => node switch
    {
        JsonObject typed when typed.ContainsKey("type") => [typed],
        JsonObject members => members.SelectMany(member => TypedIn(member.Value)),
        JsonArray items => items.SelectMany(TypedIn),
        _ => [],
    };
}
