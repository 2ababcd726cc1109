using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Rules;
using Masterplan.Scenarios.Runbooks;
using Masterplan.Scenarios.Scheduling;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Losses;

/// <summary>
/// Crosses every way to start a run with every kind of loss. <c>WayListTests</c> holds the list of routes and commands,
/// and <c>TerminalTests</c> has the question of a terminal.
/// </summary>
public sealed class ConsentTests
{
    /// <summary>Ordinary work has the first four. <c>SecondPersonTests</c> has the last, which no starter can accept.</summary>
    private static readonly string[] KindsWithoutCase = ["PodData", "ExpiredBackup", "Unknown", "Remark", "SecondPerson"];

    /// <summary>A trigger in the spec cannot bring a spec that keeps this trigger.</summary>
    public static TheoryData<string, string> Cells =>
    [
        .. from way in StartWay.All
           from loss in LossCase.All
           where !(way.IsInSpec && loss.Request().ContainsKey("Spec")) && !(way.IsOwn && loss.NeedsAdmin)
           select (way.Name, loss.Name),
    ];

    [Fact]
    public void Each_kind_of_loss_and_each_operation_that_can_lose_has_a_row()
    {
        Enum.GetNames<LossKind>().Except(KindsWithoutCase).ShouldBe(LossCase.All.Select(loss => loss.Kind).Distinct(), ignoreOrder: true);
        Operation.All.Where(operation => operation.Consent != Consent.None).Select(operation => operation.Id)
            .ShouldBe(LossCase.All.Select(loss => loss.OperationId).Distinct(), ignoreOrder: true);
    }

    [Fact]
    [Trait("Length", "short")]
    public Task A_route_ends_a_safeguard_only_after_a_yes() =>
        A_run_has_only_the_consent_that_it_was_given("route", "Safeguard by cluster-bootstrap");

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Cells))]
    public async Task A_run_has_only_the_consent_that_it_was_given(string way, string loss)
    {
        await using var cell = await Cell.OpenAsync(way, loss);
        if (cell.Way.IsUnattended)
        {
            await StartUnattendedAsync(cell);
            return;
        }

        await StartWithoutConsentAsync(cell);
        if (cell.Way.ShowAsync is not null && cell.Loss.ChangesSpec)
            await StartOutdatedPlanAsync(cell);
        await StartWithYesAsync(cell);
    }

    private static async Task StartUnattendedAsync(Cell cell)
    {
        await cell.Way.SendAsync(cell.Starter, isYes: false, plan: "");
        if (!cell.Loss.IsDrawn)
        {
            if (await cell.ShouldAskOrRefuseAsync() is not { } approval)
                return;
            await cell.Stage.SucceedAsync($"approvals approve {approval}");
        }

        await cell.ShouldLoseAsync();
    }

    private static async Task StartWithoutConsentAsync(Cell cell)
    {
        var plan = await cell.Starter.PlanAsync($"api/clusters/demo/dry-run/{cell.Loss.OperationId}", cell.Loss.Request());
        var index = plan["lossIds"]!.AsArray().Index().First(id => $"{id.Item}".StartsWith($"{cell.Loss.Kind}:")).Index;

        var reply = await cell.Way.SendAsync(cell.Starter, isYes: false, plan: "");

        if (cell.Way.Refusal is not { } refusal)
        {
            await cell.CancelAsync(await cell.ShouldAskOrRefuseAsync());
            return;
        }

        await cell.ShouldBeRefusedAsync(reply, refusal);

        // A page marks up the time in brackets.
        if (!cell.Way.IsOwn)
            reply.Text.ShouldContain($"{plan["losses"]![index]}".Split(" (")[0]);
        if (!cell.Way.IsPage)
            reply.Text.ShouldContain(refusal == 2 ? "--yes" : "acceptLosses");
    }

    private static async Task StartOutdatedPlanAsync(Cell cell)
    {
        var shown = await cell.Way.ShowAsync!(cell.Starter);
        await cell.Loss.ChangeSpecAsync(cell.Stage, $"{cell.Way.FieldsFor(cell.Loss)}\nrepair: {{perDay: 4}}");
        await cell.LookAsync();

        var reply = await cell.Way.SendAsync(cell.Starter, isYes: false, shown);

        await cell.ShouldBeRefusedAsync(reply, cell.Way.Refusal!.Value);
        reply.Text.ShouldContain("plan has changed");
    }

    private static async Task StartWithYesAsync(Cell cell)
    {
        var shown = cell.Way.IsPage ? await cell.Way.ShowAsync!(cell.Starter) : "";

        var reply = await cell.Way.SendAsync(cell.Starter, isYes: true, shown);

        reply.Code.ShouldBeOneOf([0, 200, 202, 303], reply.Text);
        await cell.ShouldLoseAsync();
    }

    private sealed class Cell(Stage stage, StartWay way, LossCase loss, Starter starter) : IAsyncDisposable
    {
        private string _before = "";
        private readonly HashSet<string> _earlierRuns = [];

        public Stage Stage => stage;

        public StartWay Way => way;

        public LossCase Loss => loss;

        public Starter Starter => starter;

        public static async Task<Cell> OpenAsync(string wayName, string lossName)
        {
            var (way, loss) = (StartWay.All.Single(one => one.Name == wayName), LossCase.All.Single(one => one.Name == lossName));
            var stage = new Stage { SaysYes = false };
            await loss.BuildAsync(stage, way.FieldsFor(loss));
            if (way.IsOwn)
                await Runbook.PublishAsync(stage, way.StepsFor(loss));

            var cell = new Cell(stage, way, loss, await Starter.OpenAsync(stage, loss));
            await cell.LookAsync();
            return cell;
        }

        public async Task LookAsync()
        {
            _before = await loss.Watch(stage);
            _earlierRuns.UnionWith(await NewRunsAsync());
        }

        public async Task CancelAsync(string? approval)
        {
            if (approval is not null)
                await stage.RunAsync("approvals", "reject", approval);
            foreach (var run in await NewRunsAsync())
            {
                await stage.RunAsync("runs", "cancel", run);
                await stage.UntilAsync(async () => await stage.StatusOfAsync(run) is "failed" or "cancelled");
            }

            (await loss.Watch(stage)).ShouldBe(_before);
            await LookAsync();
        }

        public async Task ShouldBeRefusedAsync(Reply reply, int refusal)
        {
            reply.Code.ShouldBe(refusal, reply.Text);
            (await NewRunsAsync()).ShouldBeEmpty();
            (await loss.Watch(stage)).ShouldBe(_before);
        }

        /// <summary>Returns the open approval. An apply has none, because its start checks its plan.</summary>
        public async Task<string?> ShouldAskOrRefuseAsync()
        {
            var approval = await SettleAsync();
            (await loss.Watch(stage)).ShouldBe(_before);
            (approval is null).ShouldBe(loss.OperationId == "cluster-apply");
            return approval;
        }

        public async Task ShouldLoseAsync()
        {
            (await SettleAsync()).ShouldBeNull();
            (await stage.StatusOfAsync((await stage.RunsOfAsync(loss.OperationId))[^1].Id)).ShouldBe("succeeded");
            (await loss.Watch(stage)).ShouldNotBe(_before);
        }

        public ValueTask DisposeAsync() => stage.DisposeAsync();

        /// <summary>Those of the operation come before those of its caller.</summary>
        private async Task<List<string>> NewRunsAsync()
        {
            var runs = (await stage.RunsOfAsync(loss.OperationId)).Concat(await stage.RunsOfAsync("mine"));
            return [.. runs.Select(run => run.Id).Except(_earlierRuns)];
        }

        /// <summary>Waits until an approval is open, or the operation or its caller has stopped.</summary>
        private async Task<string?> SettleAsync()
        {
            string? approval = null;
            await stage.UntilAsync(async () =>
            {
                await Task.Delay(TimeSpan.FromSeconds(30), stage.Clock, Desk.Token);
                approval = (await stage.RunAsync("approvals")).Lines.FirstOrDefault(line => line["status"] == "open")?["id"];
                var first = (await NewRunsAsync()).FirstOrDefault();
                return approval is not null || (first is not null && await stage.StatusOfAsync(first) is "succeeded" or "failed" or "suspended");
            });
            return approval;
        }
    }
}
