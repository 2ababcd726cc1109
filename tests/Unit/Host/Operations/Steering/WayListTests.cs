using System.CommandLine;
using System.Text.RegularExpressions;
using Masterplan.Host.Commands;
using Masterplan.Host.Tests.Layers;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Microsoft.AspNetCore.Routing;
using Mono.Cecil;

namespace Masterplan.Host.Tests.Operations.Steering;

/// <summary>A new route, command, trigger or caller fails here until it has a <see cref="Way"/>, or is listed as moving no run.</summary>
public sealed class WayListTests(SteeredServer fixture) : IClassFixture<SteeredServer>
{
    private const string RoutesThatMoveNoRun = """
        POST /(login|logout|account)(/sso.*)?
        POST /admin/(channels|keys|secrets|users)(/(remove|test|limit|set-password|change-role))?
        (POST|DELETE) /api/(keys/{name}|users/{name}(/clusters|/password|/own-password|/role)?|groups/clusters|key-ring/(rotate|complete)|doctor)
        (POST|DELETE) /api/notifications/channels/{name}(/test)?
        (POST|DELETE) /api/clusters/{name}/(locks|reboot-lock|registries|secrets)/{\w+}
        POST /api/clusters/{name}/(plan|apply-plan|dry-run(/{\w+})?|artifacts|backups/fetch|forget|written-out|nodes/{node}/ssh)
        POST /clusters/{name}/unlock
        POST (/api)?/runs/{id}/(pause|cancel|force-cancel|dismiss)
        POST (/api)?/schedules/{id}/(pause|resume|dry-run)
        POST /api/selftest/(plan|close)
        POST /api/workflows/(apply|export|{id}/(keep|merge|shipped))
        POST /shipped-workflows/{id}/(keep|merge|take)
        (POST|PUT|DELETE) /elsa/api/workflow-definitions(/import|/import-files|/{\w+}(/(import|export|plan|publish|retract|update-references|revert/{.*}|version/{.*}))?)?
        DELETE /elsa/api/(workflow-definition-versions|workflow-instances)/{id}
        POST /elsa/api/(actions/workflow-definitions|bulk-actions/(cancel|delete|export|publish|retract)|identity|descriptors|scripting|cancel)/.*
        POST /elsa/api/(workflow-instances(/{id}/(journal|variables))?|activity-executions/report|bookmarks/resume|tests/activities)
        /elsa/hubs/.*
        /metrics
        """;

    private const string CommandsThatMoveNoRun = """
        approvals( list| show)?|runs( list| show| pause| cancel| dismiss)?|schedules( list| pause| resume)?
        artifacts( list)?|audit( saved)?|groups( limit)?|key-ring( rotate| code| restore)?|keys( add| remove)?|notifications( add| remove| test)?
        rehearsal( os-update| start| status| stop| serve)?|secrets( list| remove| set)?|users( add| limit| password| role| remove)?
        workflows( apply| check| diff| export| keep| merge| new| take| templates)?
        completion|doctor|export|forget|help|import|init|kubeconfig|logs|migrate|plan|registry-login|registry-logout
        serve|simulate|spec|ssh|ssh-key|status|support-bundle|unlock|version
        """;

    /// <summary>A command sends the request of a way, because the program itself calls neither of the two classes.</summary>
    private static readonly Dictionary<string, string> Commands = new()
    {
        ["run"] = "run",
        ["staged-upgrade"] = "run",
        ["selftest"] = "self-test",
        ["schedules run"] = "schedule/api",
        ["approvals approve"] = "approve/api",
        ["approvals reject"] = "reject/api",
        ["runs retry"] = "retry/api",
        ["runs retry-alike"] = "retry-alike/api",
        ["runs skip"] = "skip/api",
        ["runs resume"] = "resume/api",
    };

    /// <summary>The clock fires the first three inside the runtime. A person fires them with the way 'schedule'.</summary>
    private static readonly Dictionary<string, string> Triggers = new()
    {
        ["Elsa.Cron"] = "schedule/api",
        ["Elsa.Timer"] = "schedule/api",
        ["Elsa.StartAt"] = "schedule/api",
        ["Elsa.Event"] = "event that starts",
        ["Elsa.HttpEndpoint"] = "own endpoint",
    };

    private static readonly string[] CallersForRequests =
    [
        "ApprovalEndpoints", "ClusterRequests", "ExecutionEndpoints", "OperationPages", "OwnRunEndpoint", "PageEndpoints", "RunEndpoints",
        "ScheduleBoard", "SelftestEndpoints", "SelftestRuns", "StimulusEndpoints", "TriggerStarter", "WaitingRuns", "WorkflowRequests",
    ];

    /// <summary>Nobody sends them a request. Each has a key of its own, joins an equal run, or retries a suspended one.</summary>
    private static readonly string[] OtherCallers =
    [
        "ActivityWatch", "AutoscaledPools", "FreePortWatch", "HookStarter", "OperationEvents", "RecordsFetch", "RunEnds", "SelftestEnds", "ServiceWatch",
        "SimulatedHost", "WorkflowOperations",
    ];

    private static readonly string[] Program =
        ["Masterplan.Activities", "Masterplan.Rehearsal", "Masterplan.Operations", "Masterplan.Server", "Masterplan.Simulator", "masterplan"];

    [Fact]
    public void Only_two_classes_start_and_continue_runs_from_outside_the_runtime()
    {
        string[] starts = [nameof(IWorkflowRuntime.StartAsync), nameof(IWorkflowRuntime.StartManyAsync)];
        string[] stops = ["CancelAsync", "ForceCancelAsync", "AbandonAsync", "PauseAsync", "WaitAsync"];
        var calls = CallsOf(nameof(IWorkflowRuntime)).Where(call => !stops.Contains(call.Method)).ToLookup(call => starts.Contains(call.Method));

        calls[true].Select(call => call.Caller).Distinct().ShouldBe([nameof(RunStarting)]);
        calls[false].Select(call => call.Caller).Distinct().ShouldBe([nameof(RunSteering)]);
    }

    [Fact]
    public void Each_caller_of_the_two_classes_is_known() =>
        CallsOf(nameof(RunStarting), nameof(RunSteering), "IOwedRuns", "IRunRetries")
            .Select(call => call.Caller)
            .Except([nameof(RunStarting), nameof(RunSteering)])
            .ShouldBe([.. CallersForRequests, .. OtherCallers], ignoreOrder: true);

    [Fact]
    public void Each_route_has_a_way_or_moves_no_run()
    {
        var routes = (
            from endpoint in fixture.Server.Endpoints.OfType<RouteEndpoint>()
            from method in endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? [""]
            select $"{method} /{endpoint.RoutePattern.RawText!.Trim('/')}".Trim())
            .ToList();
        var covered = Way.All.SelectMany(way => way.Routes).ToList();

        covered.Except(routes).ShouldBeEmpty();
        routes.Except(covered).Where(route => !Regex.IsMatch(route, "^(GET|HEAD) ") && !IsListed(route, RoutesThatMoveNoRun)).ShouldBeEmpty();
    }

    [Fact]
    public void Each_command_has_a_way_or_moves_no_run()
    {
        var commands = RootCommandFactory.Create().Subcommands.SelectMany(NamesOf).Except(Operation.All.Select(operation => operation.Command));

        commands.Where(command => !IsListed(command, CommandsThatMoveNoRun)).ShouldBe(Commands.Keys, ignoreOrder: true);
        Commands.Values.Except(Way.All.Select(way => way.Name)).ShouldBeEmpty();

        static IEnumerable<string> NamesOf(Command command) =>
            command.Subcommands.SelectMany(NamesOf).Select(name => $"{command.Name} {name}").Prepend(command.Name);
    }

    [Fact]
    public void Each_trigger_has_a_way()
    {
        var triggers = fixture.Get<IActivityRegistry>().Descriptors.Where(activity => activity.Kind == ActivityKind.Trigger);

        triggers.Select(trigger => trigger.TypeName).ShouldBe(Triggers.Keys, ignoreOrder: true);
        Triggers.Values.Except(Way.All.Select(way => way.Name)).ShouldBeEmpty();
    }

    private static bool IsListed(string text, string patterns) => patterns.Split('\n').Any(pattern => Regex.IsMatch(text, $"^({pattern})$"));

    /// <summary>The outermost type of each caller, with the method that it calls.</summary>
    private static IEnumerable<(string Caller, string Method)> CallsOf(params string[] types) =>
        from assembly in Program
        from type in UsedTypes.Read(assembly).GetTypes()
        from method in type.Methods
        where method.HasBody
        from called in method.Body.Instructions.Select(instruction => instruction.Operand).OfType<MethodReference>()
        where types.Contains(called.DeclaringType.Name)
        select (type.FullName.Split('/')[0].Split('.')[^1], called.Name);
}
