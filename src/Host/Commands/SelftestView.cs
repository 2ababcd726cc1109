using System.Text.Encodings.Web;
using Masterplan.Activities.Cloud.Selftest;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Selftest;
using Masterplan.Operations.Setup;
using Spectre.Console;

namespace Masterplan.Host.Commands;

/// <summary>Prints a line for each stage as soon as it has a result. A terminal also shows the running stage.</summary>
internal sealed class SelftestView(bool isJson, Uri? server)
{
    private const string ClearLine = "\r\e[K";

    private static readonly JsonSerializerOptions Options =
        new(JsonSerializerDefaults.Web) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly bool _isLive = !isJson && !Console.IsOutputRedirected && AnsiConsole.Profile.Capabilities.Ansi;
    private int _shown;

    public static List<string> Describe(SelftestOffer offer)
    {
        var ending = offer.KeepsCluster
            ? "The cluster is kept, and costs money until you tear it down."
            : "The cluster is deleted afterwards, also after a failure or Ctrl-C.";
        List<string> lines =
        [
            $"The self-test builds a cluster in {offer.Zone}, with up to 4 instances and 2 elastic IPs.",
            $"On Exoscale, that costs up to CHF {offer.CostPerHour:0.00} an hour, for one or two hours.",
            ending,
        ];
        if (offer.Cloud != CloudName.Exoscale)
        {
            lines.Add("This is a rehearsal: it is free, and says nothing about your account.");
            lines.Add("For Exoscale, set EXOSCALE_API_KEY and EXOSCALE_API_SECRET.");
        }

        return lines;
    }

    public void Begin(SelftestReport report, bool isResumed)
    {
        var (happened, words) = isResumed
            ? ("run-resumed", "continues with its first options")
            : ("run-started", "has started");
        var cloud = CloudName.Suffix(report.Cloud);
        if (isJson)
            WriteJson(new { @event = happened, report.Run, report.Cluster, report.Cloud });
        else
            Console.WriteLine($"The self-test '{report.Cluster}' {words}, as run {report.Run}{cloud}.");

        Show(report);
    }

    public void Show(SelftestReport report)
    {
        ClearProgress();
        foreach (var stage in report.Stages.Skip(_shown))
        {
            if (stage.Status is StageResult.Running or StageResult.Waiting)
            {
                ShowProgress(stage);
                return;
            }

            _shown++;
            if (isJson)
                WriteJson(new { @event = "stage", stage.Stage, stage.Status, stage.Seconds, stage.Message, stage.Runs });
            else
                Console.WriteLine(LineOf(stage));
        }
    }

    public void Interrupt()
    {
        ClearProgress();
        Console.Error.WriteLine("masterplan: the tests stop, and the teardown follows. "
            + "After a second Ctrl-C, repeat the command to finish it.");
    }

    /// <summary>A person has paused a run, or an edited workflow has suspended it.</summary>
    public void Halt(SelftestReport report, RunSummary run)
    {
        ClearProgress();
        var next = "The cluster costs money while the run waits. " + (run with { Server = server }).Next;
        if (isJson)
        {
            WriteJson(new { run.Run, report.Cluster, report.Cloud, run.Status, next, exitCode = ExitCodes.Suspended });
            return;
        }

        foreach (var incident in run.Incidents)
            Console.WriteLine($"incident at '{incident.DisplayName}': {incident.Message}");
        Console.WriteLine(next);
    }

    public void End(SelftestReport report, string file)
    {
        var left = LeftOf(report);
        if (isJson)
        {
            var error = report.Stages.FirstOrDefault(stage => stage.Status == StageResult.Failed)?.Message;
            WriteJson(new
            {
                report.Run, report.Cluster, report.Cloud, report.Status, report.Seconds,
                error, report = file, next = left, report.ExitCode,
            });
            return;
        }

        var verdict = report.Status == SelftestReport.Cancelled ? "was cancelled" : report.Status;
        var counts = report.Stages.CountBy(stage => stage.Status).Select(count => $"{count.Value} {count.Key}");
        var (took, stages) = (Duration(report.Seconds), string.Join(", ", counts));
        Console.WriteLine($"The self-test {verdict} after {took}{CloudName.Suffix(report.Cloud)}. Stages: {stages}.");
        Console.WriteLine(left);

        var settled = report.Questions.Count(question => question.IsSettled);
        var unexpected = Plural.Of(report.UnexpectedAnswers.Count, "unexpected answer");
        var asked = report.Questions.Count;
        Console.WriteLine($"It settled {settled} of {asked} questions, and got {unexpected} from the cloud.");
        foreach (var answer in report.UnexpectedAnswers)
            Console.WriteLine(Printable.Line($"  {answer.Call}: {answer.Why}"));
        Console.WriteLine($"Wrote '{file}'. It has no secrets; attach it to a bug report.");
    }

    private static string LineOf(StageResult stage)
    {
        var duration = stage.Status == StageResult.Skipped ? "" : Duration(stage.Seconds);
        var message = stage.Message.ReplaceLineEndings(" ");
        return Printable.Line($"{stage.Stage,-15} {stage.Status,-8} {duration,8}  {message}").TrimEnd();
    }

    private static string Duration(double seconds) =>
        seconds < 120 ? $"{seconds:0.0} s" : $"{seconds / 60:0.0} min";

    private static void WriteJson(object line) => Console.WriteLine(JsonSerializer.Serialize(line, Options));

    private static string LeftOf(SelftestReport report)
    {
        if (!report.MayCostMoney)
            return "Nothing of it is left in the account.";
        if (report.Stages.Single(stage => stage.Stage == Stages.Teardown).Status == StageResult.Passed)
            return $"Delete the remaining resources of '{report.Cluster}' in Exoscale's portal.";

        var teardown = Hints.Line("teardown", report.Cluster, "--delete-volumes");
        return $"The cluster still costs money. Delete it with: {teardown}";
    }

    private void ShowProgress(StageResult stage)
    {
        if (!_isLive)
            return;

        var run = stage.Runs is [.., var last] ? $" (run {last[..8]})" : "";
        Console.Write($"{stage.Stage,-15} running{run}");
    }

    private void ClearProgress()
    {
        if (_isLive)
            Console.Write(ClearLine);
    }
}
