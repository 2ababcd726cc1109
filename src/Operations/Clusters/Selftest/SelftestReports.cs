using System.Reflection;
using Masterplan.Activities.Cloud.Selftest;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Operations.Monitoring.Support;
using Masterplan.Operations.Setup;

namespace Masterplan.Operations.Clusters.Selftest;

internal static class SelftestReports
{
    public static SelftestReport Read(IServiceProvider services, SelftestRecord test)
    {
        var calls = services.GetRequiredService<CloudCallLog>().ReadUnexpected();
        var report = Of(test, calls, services.GetRequiredService<TimeProvider>().GetUtcNow());

        var redactor = new Redactor(services.GetRequiredService<KnownSecrets>().Of(test.Cluster));
        return redactor.Clean(JsonSerializer.SerializeToNode(report)).Deserialize<SelftestReport>()!;
    }

    public static SelftestReport Of(SelftestRecord test, IEnumerable<JsonNode> calls, DateTimeOffset now)
    {
        var spec = ClusterSpecReader.Bind(test.Spec, test.Cluster, isStored: true).Spec;
        var end = test.EndedAt ?? now;
        var stages = Stages.All.Select(stage => StageResult.Of(test, stage, now)).ToList();
        var program = typeof(SelftestReports).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>();
        var hasOrdered = test.Steps.Exists(step => step.Run is not null);
        return new(test.Cluster, StatusOf(test), CloudName.Of(test.IsRehearsal)!, spec.Zone)
        {
            Versions = new()
            {
                ["masterplan"] = $"{program?.InformationalVersion}",
                ["flatcar"] = spec.OperatingSystem.Version,
                ["kubernetes"] = spec.Kubernetes.Version,
                ["upgradeTo"] = test.Version,
            },
            StartedAt = test.BeganAt,
            Seconds = Math.Round((end - test.BeganAt).TotalSeconds, 1),
            Run = test.Run,
            TeardownRun = test.TeardownRun,
            MayCostMoney = hasOrdered && stages[^1].Status != StageResult.Passed,
            Stages = stages,
            Questions = [.. OpenQuestion.All.Select(question => LineOf(test, question))],
            UnexpectedAnswers = Count(calls.Where(call => IsBetween(call, test.BeganAt, end))),
        };
    }

    private static string StatusOf(SelftestRecord test)
    {
        if (test.EndedAt is null)
            return StageResult.Running;
        if (test.Steps.Exists(step => step.HasFailed) || StageResult.FirstMissed(test, Stages.Ending) is not null)
            return StageResult.Failed;
        if (test.IsCancelled)
            return SelftestReport.Cancelled;

        return StageResult.FirstMissed(test, Stages.Tests) is null ? StageResult.Passed : StageResult.Failed;
    }

    private static QuestionLine LineOf(SelftestRecord test, OpenQuestion question)
    {
        var answer = test.Answers.GetValueOrDefault(question.Id) ?? Answer.Open("It was not tried.");
        return new(question.Id, question.Text, answer.IsSettled, answer.Text);
    }

    private static bool IsBetween(JsonNode call, DateTimeOffset begin, DateTimeOffset end) =>
        DateTimeOffset.TryParse($"{call["at"]}", out var at) && at >= begin && at <= end;

    private static List<UnexpectedAnswer> Count(IEnumerable<JsonNode> calls) =>
    [
        .. from call in calls
           let answer = new UnexpectedAnswer(
               call.String("call"), call.Integer("status"), call.String("unexpected"), call.String("answer"), Times: 1)
           group answer by answer into same
           select same.Key with { Times = same.Count() },
    ];
}
