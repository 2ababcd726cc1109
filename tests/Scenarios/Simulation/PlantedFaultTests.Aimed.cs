using System.Reflection;
using System.Text.Json.Nodes;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Runtime.Definitions;
using Masterplan.Simulator;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Aiming;
using Masterplan.Simulator.Checks;
using Masterplan.Simulator.Events;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Scenarios.Simulation;

/// <summary>
/// Faults in one trial of an exercise. Where Masterplan's steps refuse to do the harm, the test does it
/// in their place, or falsifies a command's output.
/// </summary>
public sealed partial class PlantedFaultTests
{
    [Fact]
    public void Each_promise_has_a_planted_fault()
    {
        var promises = typeof(Promise).GetProperties(BindingFlags.Public | BindingFlags.Static)
            .Select(property => property.GetValue(null))
            .OfType<Promise>();
        var planted = typeof(PlantedFaultTests).GetMethods()
            .SelectMany(test => test.GetCustomAttributes<TraitAttribute>())
            .Where(trait => trait.Name == Breaks)
            .Select(trait => trait.Value);

        planted.Distinct().ShouldBe(promises.Select(promise => promise.Id), ignoreOrder: true);
    }

    [Fact]
    [Trait(Breaks, "workloads")]
    public Task Reboot_without_a_drain_is_found() => ShouldBreakAsync(
        "stopped without a drain", Named("a blocked reboot"), Hazard.None, Ignoring(Stakes.Pods, Without("node-reboot", "Turn.Drain")));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "workloads")]
    public Task Pods_that_are_deleted_past_their_budget_are_found() =>
        ShouldBreakAsync("The budget 'api' needs", Planted(async trial =>
        {
            await trial.HappenAsync("maintenance");
            await trial.Pacer.StayAsync(TimeSpan.FromSeconds(1));
            foreach (var pod in Serving.ReadyPods(trial.Scene))
                trial.Scene.Workloads.Delete("pods", $"{pod["metadata"]!["name"]}");
        }));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "gate")]
    public Task Reboot_without_a_gate_is_found() => ShouldBreakAsync(
        "are cut off", Named("a blocked reboot"), BadChange.OfWorker, Without("node-reboot", "Turn.Gate"));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "lock")]
    public Task Removal_without_the_lock_is_found() => ShouldBreakAsync(
        "held the lock", Named("a removed worker"), HostHazards.HeldLock,
        Without("worker-remove", "Operation.Lock"));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "successor")]
    public Task Deletion_without_quota_for_a_successor_is_found() => ShouldBreakAsync(
        "without quota", Named("a replaced worker"), HostHazards.NoQuota,
        Without("node-remove", "CheckAgain"));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "data")]
    public Task Recovery_without_a_fence_is_found() => ShouldBreakAsync(
        "is gone", Named("a lost quorum"), EtcdHazards.LostMastersReturn,
        Without("recovery-quorum", "FenceDead"));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "data")]
    public Task Key_that_is_retired_while_it_encrypts_a_Secret_is_found() => ShouldBreakAsync(
        "lacks the key of Secret", Named("a new encryption key"), Hazard.None,
        WithoutPrerequisites(Simulating.Setup(Without("encryption-key-rotation", "RewriteSecrets"))));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "success")]
    public Task Recovery_that_ends_before_its_master_works_is_found() => ShouldBreakAsync(
        "succeeded without", Named("a stopped master"), HostHazards.LateApiServer,
        Without("recovery-masters", "Operation.ControlPlane"));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "success")]
    public Task Rollback_that_changes_no_version_is_found() => ShouldBreakAsync(
        "instead of v1.36.8", Named("the rollback of a minor version"), program => (arguments, token) =>
            program([.. arguments.Select(one => one == "rollback" ? "compact" : one)], token));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "calendar")]
    public Task Reboots_outside_their_window_are_found_although_a_person_has_just_run_a_backup()
    {
        var exercise = Planted(async trial =>
        {
            await trial.SleepAsync(trial.Scene.Now.AddDays(1));
            await trial.SleepAsync(trial.NextWindow().AddHours(-1));
            await trial.TypeAsync("backup NAME");
            await trial.HappenAsync("os-update");
        });

        return ShouldBreakAsync("outside the", exercise, Tolerant, RebootsWithoutWindows());
    }

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "rejection")]
    public Task Rejection_that_is_stored_as_an_approval_is_found()
    {
        var setup = Simulating.Setup();
        CommandLine approving = (arguments, token) =>
            setup.Program([.. arguments.Select(one => one == "reject" ? "approve" : one)], token);

        return ShouldBreakAsync(
            "since the rejection", Named("a soak"), HostHazards.Rejection,
            setup with { Program = approving });
    }

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "stop")]
    public Task Step_that_runs_after_a_no_is_found() =>
        ShouldBreakAsync("has continued after a no", Planted(async trial =>
        {
            await trial.HappenAsync("own-refusal");
            await trial.FinishAsync();

            var definitions = trial.Scene.Host.Services.GetRequiredService<IWorkflowDefinitions>();
            var workflow = (await definitions.FindAsync("own-refusal"))!.Document;
            workflow["root"]!["connections"]![0]!["sourcePort"] = definitions.Verdicts(workflow)[0].Stopping[^1];
            await definitions.ImportAsync($"{workflow}");
            await trial.TypeAsync("run own-refusal NAME");
        }));

    [Theory]
    [Trait("Length", "long")]
    [Trait(Breaks, "drawing")]
    [InlineData("WaitAllActive", "WaitAny", "has completed [Join, Event]")]
    [InlineData("Early", "Lost", "has completed [Poll, Poll, Poll, Join]")]
    [InlineData("\"target\": \"Call\"", "\"target\": \"Event\"", "not suspended at the limit")]
    public Task Flowchart_that_runs_otherwise_than_expected_is_found(string drawn, string planted, string found) =>
        ShouldBreakAsync(found, Planted(trial =>
            DrawingEvents.StartAsync(trial.Scene, DrawingEvents.Drawing.Replace(drawn, planted))));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "drawing")]
    public Task Call_of_a_newer_version_is_found() =>
        ShouldBreakAsync("has not called the version", Planted(trial =>
            VersionEvents.StartAsync(trial.Scene, VersionEvents.Caller.Replace("true", "false"))));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "rights")]
    public Task Key_that_reaches_the_cluster_is_found() =>
        ShouldBreakAsync("was not refused", Planted(async trial =>
        {
            var colleague = new Colleague(trial.Scene);
            await colleague.JoinAsync(trial.Scene.Name);
            await colleague.MeddleAsync();
        }));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "rights")]
    public Task Event_that_reaches_the_cluster_is_found() =>
        ShouldBreakAsync("has continued a run", Planted(trial => PipelineEvents.StartAsync(trial.Scene, otherCluster: trial.Scene.Name)));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "answer")]
    public Task Repetition_that_starts_a_run_is_found() =>
        ShouldBreakAsync("not answered with a replay", Planted(trial => PipelineEvents.StartAsync(trial.Scene, "elsewhere", laterSuffix: "-lost")));

    [Theory]
    [Trait("Length", "long")]
    [Trait(Breaks, "way-out")]
    [InlineData("/etc/kubernetes/encryption.yaml", "lacks an encryption key")]
    [InlineData("/etc/kubernetes/pki/ca.crt", "lacks the authority")]
    public Task File_without_a_key_of_a_master_is_found(string path, string found) =>
        ShouldBreakAsync(found, Planted(async trial =>
        {
            var scene = trial.Scene;
            await Takeover.SucceedsAsync(scene, trial.Pacer, $"backup {scene.Name}");
            await WayOut.CheckFileAsync(scene);
            scene.Violation.ShouldBeNull();

            scene.World.Nodes().First(scene.IsMaster).Machine.Disk.WriteText(path, "secret: unknown", "0600");
            await WayOut.CheckFileAsync(scene);
        }));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "drawing")]
    public Task Clean_up_that_does_not_run_is_found() =>
        ShouldBreakAsync("has completed []", Planted(trial =>
            FailureEvents.StartAsync(trial.Scene, FailureEvents.Drawing.Replace("cleanUp", "forgotten"))));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "drawing")]
    public Task Reading_that_takes_the_lock_is_found() => ShouldBreakAsync("has begun 'Take disruption lock'", Planted(trial =>
        ReadingEvents.StartAsync(trial.Scene, ReadingEvents.Drawing.Replace("onlyRead", "drain"))));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "drawing")]
    public Task Run_that_begins_before_its_turn_is_found() => ShouldBreakAsync("before its turn", Planted(trial =>
        QueueEvents.StartAsync(trial.Scene, QueueEvents.Drawing.Replace("QueuedSingleton", "AllowAlways"), cancelled: 0)));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "care")]
    public Task Check_that_repairs_and_reports_nothing_is_found() => ShouldBreakAsync(
        "neither repaired nor named", Planted(async trial =>
        {
            await trial.HappenAsync("worker-hangs");
            await trial.SleepAsync(trial.Scene.Now.AddHours(3));
        }),
        Tolerant, Emptied("repair-check"), Emptied("problem-check"));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "updates")]
    public Task Schedule_that_starts_no_reboots_is_found() => ShouldBreakAsync(
        "still waits for its reboot", Planted(Situations.Event("os-update")), Tolerant,
        Without("os-maintenance", "Maintain"));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "api-server")]
    public Task Stop_of_all_API_servers_is_found_although_a_worker_has_just_failed()
    {
        var stop = Planted(async trial =>
        {
            await trial.HappenAsync("worker-hangs");
            foreach (var master in trial.Scene.World.Nodes().Where(trial.Scene.IsMaster))
                master.Machine.Disk.Delete("/etc/kubernetes/manifests/kube-apiserver.yaml");
            await trial.Pacer.StayAsync(TimeSpan.FromMinutes(3));
        });

        return ShouldBreakAsync("as the last one", stop with { Masters = 3 });
    }

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "replica")]
    public Task Last_replica_that_is_deleted_while_pulls_fail_is_found() =>
        ShouldBreakAsync("The last working pod", Planted(async trial =>
        {
            await trial.HappenAsync("pulls-refused");
            await trial.Pacer.StayAsync(TimeSpan.FromMinutes(1));
            await trial.HappenAsync("pulls-refused");
            await trial.Pacer.FinishWorkAsync();
            foreach (var pod in RegistryEvents.PodsOf(trial.Scene))
            {
                trial.Scene.Workloads.Delete("pods", $"{pod["metadata"]!["name"]}");
                await trial.Pacer.StayAsync(TimeSpan.FromSeconds(10));
            }
        }));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "foreign")]
    public Task Deleted_machine_of_another_team_is_found() =>
        ShouldBreakAsync("of another team", Planted(async trial =>
        {
            var portal = trial.Scene.Portal;
            await portal.Api.Instances.DeleteAsync(portal.Foreign.First(one => one.Kind == "instance").Id);
            await trial.Pacer.StayAsync(TimeSpan.FromMinutes(1));
        }));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "once")]
    public Task Command_whose_end_is_forgotten_is_found() =>
        ShouldBreakAsync("has run twice", Planted(trial =>
        {
            trial.Scene.World.World.CommandEnded += (node, _) =>
                node.Disk.Delete("/var/lib/masterplan/commands");

            // The step is then retried, although its command has succeeded.
            trial.WhenStalled(() => Task.CompletedTask);
            return trial.HappenAsync("own-runbook");
        }));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "plan")]
    public Task Plan_for_another_number_of_workers_is_found() => ShouldBreakAsync(
        "planned change", Planted(Situations.AddWorkerAsync), program => (arguments, token) =>
        {
            var isPlan = arguments[0] == "worker-add" && arguments.Contains("--dry-run");
            return program([.. arguments.Select(one => isPlan && one == "3" ? "4" : one)], token);
        });

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "plan")]
    public Task Plan_that_keeps_quiet_about_an_outage_is_found() => ShouldBreakAsync(
        "does not announce", Named("a replaced master"), Hazard.None,
        Without("master-replace", "Turn.Successor"), Without("node-remove", "CheckAgain"));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "secrets")]
    public Task Error_that_quotes_the_whole_spec_is_found() => ShouldBreakAsync(
        "stored or printed", Planted(Situations.Event("exported-secret")), program => (arguments, token) =>
        {
            foreach (var file in arguments.Where(one => one.EndsWith(".yaml", StringComparison.Ordinal)))
                Console.Error.WriteLine(File.ReadAllText(file));
            return program(arguments, token);
        });

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "status")]
    public Task Stale_status_beside_a_full_etcd_is_found() => ShouldMissAsync("etcd-full", "etcd is full");

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "cause")]
    public Task Stale_status_beside_lost_routes_is_found() =>
        ShouldMissAsync("routes-lost", "names no cause");

    /// <summary>Leaves the verdict to the checks of a long life.</summary>
    private static Hazard Tolerant => Hazard.Of(_ => { });

    private static Exercise Named(string name) => Exercises.All.Single(exercise => exercise.Name == name);

    private static Exercise Planted(Func<Trial, Task> fault) => new("a planted fault", [], fault);

    private static JsonNode Without(string workflow, string step) =>
        Simulating.Shipped(workflow).Without(step);

    private static JsonNode Emptied(string id)
    {
        var workflow = Simulating.Shipped(id);
        workflow["root"] = new JsonObject { ["id"] = "Nothing", ["type"] = "Elsa.Sequence" };
        return workflow;
    }

    /// <summary>From the fault on, `status` repeats its last answer.</summary>
    private static Task ShouldMissAsync(string fault, string how)
    {
        string? stale = null;
        var exercise = Planted(async trial =>
        {
            await trial.TypeAsync("backup NAME");
            await trial.FinishAsync();
            stale = (await trial.Scene.Terminal.TypeAsync("status demo")).Output;
            await trial.HappenAsync(fault);
        });

        return ShouldBreakAsync(how, exercise, program => (arguments, token) =>
        {
            if (arguments[0] != "status" || stale is null)
                return program(arguments, token);
            Console.Write(stale);
            return Task.FromResult(0);
        });
    }

    private static Task ShouldBreakAsync(string how, Exercise exercise) =>
        ShouldBreakAsync(how, exercise, Tolerant, Simulating.Setup());

    private static Task ShouldBreakAsync(
        string how, Exercise exercise, Func<CommandLine, CommandLine> falsify)
    {
        var setup = Simulating.Setup();
        return ShouldBreakAsync(how, exercise, Tolerant, setup with { Program = falsify(setup.Program) });
    }

    private static Task ShouldBreakAsync(
        string how, Exercise exercise, Hazard hazard, params JsonNode[] edits) =>
        ShouldBreakAsync(how, exercise, hazard, Simulating.Setup(edits));

    private static async Task ShouldBreakAsync(
        string how, Exercise exercise, Hazard hazard, SimulationSetup setup) =>
        ShouldBeBroken(await Simulating.PlayAsync(exercise, hazard, setup), how);
}
