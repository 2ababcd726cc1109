using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Simulator.Checks;

/// <summary>The pager that the simulated hook calls. A crash may repeat a request.</summary>
internal sealed class Silences(Scene scene)
{
    public const string Url = "https://pager.example.org/silences";

    private readonly Dictionary<string, string> _nodesByTurn = [];
    private readonly HashSet<string> _ended = [];

    public IEnumerable<string> Nodes => _nodesByTurn.Values;

    public void Receive(IQueryCollection query)
    {
        var (turn, node) = ($"{query["turn"]}", $"{query["node"]}");
        if (query["phase"] == HookPhase.After)
        {
            _ended.Add(turn);
            _nodesByTurn.Remove(turn);
        }
        else if (_ended.Contains(turn))
        {
            scene.Break(Promise.Hooks, $"The first hook of '{node}' ran after the second.");
        }
        else
        {
            _nodesByTurn[turn] = node;
        }
    }
}
