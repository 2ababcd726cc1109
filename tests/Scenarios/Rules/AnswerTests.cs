using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Runbooks;

namespace Masterplan.Scenarios.Rules;

/// <summary>An answer covers exactly what it has shown. A new kind of loss fails until it has a case.</summary>
public sealed class AnswerTests
{
    private const string Guarded = "secondPerson: true";
    private const string WithSnapshots = Desk.WithVolumes + "\nbackup: {volumes: [{namespace: shop}]}";

    private static readonly Dictionary<string, LossCase> Cases = new()
    {
        ["EtcdData"] = new("cluster-restore", _ => new { backup = "latest" })
        {
            Prepare = stage => stage.BackUpAsync(),
            AddItem = async stage =>
            {
                await stage.NoteAsync("damage");
                await stage.BackUpAsync();
                return async run => await stage.StatusOfAsync(run) == "succeeded" && await stage.HasNoteAsync("damage");
            },
        },
        ["Cluster"] = new("cluster-teardown", _ => new { }),
        ["Volume"] = new("cluster-teardown", _ => new { deleteVolumes = true })
        {
            Fields = Desk.WithVolumes,
            Prepare = AddVolumeAsync,
            AddItem = async stage =>
            {
                var later = await AddVolumeAsync(stage);
                var cloud = stage.Own(stage.Cloud());
                return async _ => (await cloud.BlockStorage.ListAsync(Desk.Token)).All(volume => volume.Name != later);
            },
        },
        ["ClaimChanges"] = new("object-undelete", _ => new { @namespace = "shop", revertClaims = "data-database-0" })
        {
            Fields = WithSnapshots,
            Prepare = async stage =>
            {
                await stage.StartDatabaseAsync();
                await stage.BackUpAsync();
            },
            AddItem = async stage =>
            {
                var later = await stage.BackUpAsync();
                return async _ =>
                {
                    var undelete = (await Scheduling.Flows.RunsOfAsync(stage, "object-undelete")).Single();
                    return (await stage.ChangesAsync(undelete.Id)).Any(change => change.Contains(later));
                };
            },
        },
        ["BackupHistory"] = LossCase.OfSpec("", "backup: {keep: 1, keepDaily: 0, keepWeekly: 0}") with { Prepare = stage => stage.BackUpAsync() },
        ["SecondPerson"] = new("cluster-apply", _ => new { spec = LossCase.Spec(Desk.Bare), acceptLosses = true }),
        ["LocalData"] = new("worker-replace", _ => new { node = "demo-worker-1" })
        {
            Prepare = stage => AddLocalVolumeAsync(stage, "first"),
            AddItem = async stage =>
            {
                var machine = await stage.MachineAsync("demo-worker-1");
                await AddLocalVolumeAsync(stage, "later");
                return async _ => !await stage.HasInstanceAsync(machine.Id);
            },
        },
        ["StoredObject"] = LossCase.OfSpec(Manifest("deleteData: true,", "Namespace")),
        ["Workload"] = LossCase.OfSpec(Manifest("", "ConfigMap")),
        ["PodData"] = new("cluster-upgrade", _ => new { version = Meeting.Patch })
        {
            Prepare = stage => stage.CreateAsync("pods", "default", "{metadata: {name: bare}, spec: {containers: [{name: app, image: app}]}}"),
        },
        ["Machine"] = new("worker-replace", _ => new { node = "demo-worker-1" }),
        ["Address"] = LossCase.OfSpec("") with
        {
            Fields = "addOns: {coreDns: false, metricsServer: false, volumes: false, networkPolicies: false, ingressElasticIp: true}",
        },
        ["Safeguard"] = LossCase.OfSpec("maintenance: {freezes: [2099-12-24]}"),
        ["Credentials"] = new("cluster-rotation", _ => new { leak = "demo-worker-1" }),
    };

    public static TheoryData<string> Kinds =>
        [.. Enum.GetValues<LossKind>().Where(kind => kind != LossKind.Unknown && new Loss(kind, "", "").NeedsSecondPerson).Select(kind => $"{kind}")];

    public static MatrixTheoryData<string, string> GrowingLosses =>
        new(Cases.Where(one => one.Value.AddItem is not null).Select(one => one.Key), ["plan", "second person", "Wait for approval"]);

    [Fact]
    public void Each_kind_of_loss_has_a_case() => Cases.Keys.ShouldBe(Kinds.Select(row => row.Data), ignoreOrder: true);

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Kinds))]
    public async Task One_person_alone_loses_nothing_and_one_approval_is_enough(string kind)
    {
        await using var stage = new Stage();
        var (loss, desk) = (Cases[kind], await PrepareAsync(stage, Cases[kind], Guarded));
        var listed = (await desk.PlanAsync(loss.Operation, loss.InputsOf(Guarded)))["losses"]!.AsArray();

        var run = await desk.StartAsync(loss.Operation, loss.InputsOf(Guarded));

        var question = (await desk.QuestionAsync(run)).ShouldNotBeNull("Nobody was asked.");
        (await stage.ChangesAsync(run)).ShouldBeEmpty();
        var shown = string.Join(' ', [question["plan"], .. question.Json.GetProperty("consequences").EnumerateArray().Select(one => $"{one}")]);
        listed.ShouldAllBe(line => shown.Contains($"{line}"));

        await desk.ApproveAsync(question);
        (await desk.QuestionAsync(run)).ShouldBeNull();
        (await stage.StatusOfAsync(run)).ShouldBe("succeeded");
    }

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(GrowingLosses))]
    public async Task An_item_that_appears_after_the_question_is_not_lost(string kind, string way)
    {
        await using var stage = new Stage();
        var loss = Cases[kind];
        var desk = await PrepareAsync(stage, loss, way == "second person" ? Guarded : "");
        var answer = await ShowAsync(stage, desk, loss, way);

        var isLost = await loss.AddItem!(stage);
        if (way == "plan")
        {
            (await Should.ThrowAsync<HttpRequestException>(answer)).Message.ShouldContain("The plan has changed");
            return;
        }

        var run = await answer();

        await desk.QuestionAsync(run);
        (await stage.StatusOfAsync(run)).ShouldBeOneOf("under way", "succeeded");
        (await isLost(run)).ShouldBeFalse();
    }

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(GrowingLosses))]
    public async Task An_answer_is_enough_while_nothing_is_added(string kind, string way)
    {
        await using var stage = new Stage();
        var desk = await PrepareAsync(stage, Cases[kind], way == "second person" ? Guarded : "");
        var answer = await ShowAsync(stage, desk, Cases[kind], way);

        var run = await answer();

        (await desk.QuestionAsync(run)).ShouldBeNull();
        (await stage.StatusOfAsync(run)).ShouldBe("succeeded");
    }

    /// <summary>The function gives the answer, and returns the run.</summary>
    private static async Task<Func<Task<string>>> ShowAsync(Stage stage, Desk desk, LossCase loss, string way)
    {
        var inputs = loss.InputsOf("");
        if (way == "plan")
        {
            var plan = await desk.PlanAsync(loss.Operation, inputs);
            return () => desk.StartAsync(loss.Operation, inputs, $"?acceptedLosses={plan["acceptedLosses"]}");
        }

        var run = way == "second person" ? await desk.StartAsync(loss.Operation, inputs) : await desk.StartOwnAsync();
        var question = (await desk.QuestionAsync(run)).ShouldNotBeNull();
        return async () =>
        {
            await desk.ApproveAsync(question);
            return run;
        };
    }

    private static async Task<Desk> PrepareAsync(Stage stage, LossCase loss, string rule)
    {
        await stage.BootstrapAsync(stage.Spec(more: $"{loss.Fields}\n{rule}"));
        await loss.Prepare(stage);
        await Runbook.PublishAsync(
            stage,
            Runbook.Step("WaitForApproval", new { subject = "May it run?" }),
            Runbook.Step("RunOperation", new { operation = loss.Operation, inputs = loss.InputsOf(rule).ToJsonString() }));
        return await Desk.OpenAsync(stage);
    }

    private static string Manifest(string fields, string kind) =>
        $"manifests: [{Applications.Manifest("own", fields, $"{{apiVersion: v1, kind: {kind}, metadata: {{name: own}}}}")}]";

    private static async Task<string> AddVolumeAsync(Stage stage)
    {
        using var portal = new Portal(stage);
        var name = $"demo-{Guid.NewGuid()}";
        await portal.FinishAsync(await portal.Cloud.BlockStorage.CreateAsync(name, 10, cancellationToken: Desk.Token));
        return name;
    }

    private static Task AddLocalVolumeAsync(Stage stage, string name) => stage.CreateAsync("persistentvolumes", null, $$"""
        metadata: {name: {{name}} }
        spec:
          local: {path: /srv/{{name}} }
          nodeAffinity:
            required:
              nodeSelectorTerms:
              - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [demo-worker-1]}]
        """);

    /// <param name="Operation">The operation whose plan lists the loss.</param>
    /// <param name="Inputs">Gets the line of the spec about the second person.</param>
    private sealed record LossCase(string Operation, Func<string, object> Inputs)
    {
        public string Fields { get; init; } = Desk.Bare;

        public Func<Stage, Task> Prepare { get; init; } = _ => Task.CompletedTask;

        /// <summary>Adds an item of the same kind. The function says whether a run has lost it.</summary>
        public Func<Stage, Task<Func<string, Task<bool>>>>? AddItem { get; init; }

        public static LossCase OfSpec(string before, string after = "") =>
            new("cluster-apply", rule => new { spec = Spec($"{Desk.Bare}\n{after}\n{rule}"), acceptLosses = true }) { Fields = $"{Desk.Bare}\n{before}" };

        public static string Spec(string fields) => $"masters: {{count: 1}}\nworkers: {{count: 1}}\n{fields}";

        public JsonObject InputsOf(string rule) => JsonSerializer.SerializeToNode(Inputs(rule))!.AsObject();
    }
}
