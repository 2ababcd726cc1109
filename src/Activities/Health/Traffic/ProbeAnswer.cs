using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Programs;

namespace Masterplan.Activities.Health.Traffic;

/// <summary>The output of probe.sh on one node. The result is null if the node did not answer.</summary>
internal sealed class ProbeAnswer(List<TrafficTest> tests, CommandResult? result)
{
    private const string NoSender = "The pod that should send it does not run.";

    private readonly ILookup<string, string> _lines = (result?.Output ?? "").Split('\n')
        .Select(line => line.Trim().Split(' ', 2))
        .ToLookup(words => words[0], words => words[^1]);

    public NodeNetwork Network => field ??= NodeNetwork.Of(_lines) with { IsSilent = result is null };

    public IReadOnlyList<(TrafficTest Test, TrafficPath Path)> Paths => field ??= tests.ConvertAll(test => (test, PathOf(test)));

    private TrafficPath PathOf(TrafficTest test)
    {
        var path = new TrafficPath(test.From, test.To, test.Kind, TrafficPath.Works);
        if (result is null)
            return path.Unknown("The node did not answer over SSH in time.") with { SlowNode = test.From };
        if (string.IsNullOrWhiteSpace(result.Output))
            return path.Lacking(ProgramFault.OfLaunch("bash", result));

        var outcome = _lines[test.Argument].FirstOrDefault()?.Split(' ', 2);
        if (outcome is ["3", var program])
            return path.Lacking(FaultOf(program));
        if (test.Kind == PathKinds.Api && !_lines.Contains("pod"))
            return path.Unknown(NoSender);
        var needsPod = test.Kind == UsageKinds.Outbound || NetworkMatrix.Find(test.Kind)?.From == Sender.Probe;
        if (needsPod && !_lines.Contains("pod"))
            return path.Skipped(NoSender);

        // Only the result 1 accuses the network.
        return outcome switch
        {
            ["0", ..] => path,
            ["1"] => path.Failed("no answer"),
            ["1", var error] => path.Failed(error.Split(": ")[^1].TrimEnd('.')),
            ["2", var error] => path.Untestable(Describe(ProgramFault.Parse(error))),
            ["4", ..] when test.Kind == PathKinds.OwnPod => path.Skipped("The pod answers no ping."),
            ["4", ..] => path.Skipped("A node's own resolver answers no outside name, as in a network without internet access."),
            _ => path.Untestable("The test gave no result."),
        };

        static string Describe(ProgramFault fault) => $"The error of {fault.Program} is not one of the network: {fault.Error}.";
    }

    private ProgramFault FaultOf(string program) =>
        _lines[ProgramFault.Key].Select(ProgramFault.Parse).FirstOrDefault(fault => fault.Program == program) ?? new(program);
}
