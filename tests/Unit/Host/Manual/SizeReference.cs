using System.Globalization;
using System.Reflection;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Exoscale;
using Masterplan.Host.Commands;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring;
using Masterplan.Server.Pages.Manual;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Masterplan.Host.Tests.Manual;

/// <summary>Reads each limit from the constant that enforces it. A number that is written out here has no constant.</summary>
internal static class SizeReference
{
    private const BindingFlags Statics = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly RuntimeOptions Runtime = new();

    private static readonly Type[] OneOfEachAssembly =
        [typeof(ClusterSpec), typeof(RuntimeOptions), typeof(RetentionSettings), typeof(ManualFiles), typeof(CommonOptions)];

    private static readonly ILookup<string, Type> Types =
        OneOfEachAssembly.SelectMany(type => type.Assembly.GetTypes()).ToLookup(type => type.Name);

    public static Markdown Generate()
    {
        var page = new Markdown();
        Section(page, "Specs", Specs(), "These limits apply to a new or changed [spec](spec-syntax.md). A stored one stays valid.");
        Section(page, "Requests and accounts", Requests());
        Section(page, "Workflows", Workflows());
        Section(page, "Exports", Exports());
        Section(page, "Timeouts", Timeouts());
        return page;
    }

    private static void Section(Markdown page, string title, string[][] rows, string? introduction = null)
    {
        page.Heading(2, title);
        page.Paragraph(introduction);
        page.Table(["what", "limit"], rows);
    }

    private static string[][] Specs()
    {
        var limits = SpecLimits.OfNewText;
        return
        [
            ["characters, also after aliases are expanded", Count(limits.Characters)],
            ["keys and values, counted as often as aliases repeat them", Count(limits.Values)],
            ["levels of nesting", Count(limits.Depth)],
            ["aliases", Count(limits.Aliases)],
            [
                "what aliases repeat in the `content` of all manifests together",
                $"{Count("AliasBudget.MostValues")} values and {Count("AliasBudget.MostCharacters")} characters",
            ],
            ["what aliases repeat in the file at a `url`", $"{Count("AliasBudget.MostOfFile")} values, and as many characters"],
            ["entries of `workerPools`", Count(limits.Pools)],
            ["certificates in `access.oidc.certificateAuthority`", Count("ClusterSpecRules.MostCertificates")],
            ["file that `--spec` reads", Bytes("UserInput.LargestFile")],
            ["errors that one refusal lists", Count("SpecDraft.MostFaults")],
            ["file at the `url` of a manifest or chart", Bytes("PinnedDownloads.MostBytes")],
            ["stored secret", $"{Count("ClusterSecrets.LongestOwn")} characters in UTF-8"],
        ];
    }

    private static string[][] Requests()
    {
        var kestrel = new KestrelServerLimits();
        var retention = new RetentionSettings();
        return
        [
            ["body of a request", $"{Bytes("BodyLimit.Largest")}; 8 KiB for logins and for refreshing a token"],
            ["request line", Bytes(kestrel.MaxRequestLineSize)],
            ["headers", $"{kestrel.MaxRequestHeaderCount}, with {Bytes(kestrel.MaxRequestHeadersTotalSize)} in total"],
            ["JSON, also of a workflow definition", "64 levels; strings must be valid Unicode"],
            [
                "failed logins for one name from one address",
                $"{Count("FailedLogins.Allowed")} in {Time("FailedLogins.Window")} on each host; other requests have no rate limit",
            ],
            ["name of a user or an API key", $"{Count("AccountNames.Longest")} characters"],
            ["password", $"at least {Count("Accounts.ShortestPassword")} characters"],
            ["runs that `runs` lists", $"the newest {Count("RunsCommand.Shown")} that match"],
            ["runs on a page", Count("RunListQuery.LargestPage")],
            ["lines of the audit log on a page", Count("AccessEndpoints.LargestPage")],
            ["items on a page of Elsa's API", Count("Query.LargestPage")],
            ["runs that one `bulk-dispatch` starts", Count("ExecutionEndpoints.MostAtOnce")],
            ["callers that wait for runs", $"{Count("WaitingCallers.Most")} on each host; further ones get 503, and start nothing"],
            ["waiting callers without a login", Count("WaitingCallers.MostAnonymous")],
            ["`Prefer: wait`, and a *Request Timeout*", $"{Time("PreferredWait.Longest")}; a longer one is shortened"],
            ["address of a webhook", $"{Count("WebhookAddress.Longest")} characters"],
            ["validity of a kubeconfig", $"{Count("ClusterKubeconfig.LongestDays")} days"],
            ["validity of an API key with `--days`", $"{Count("KeyTerms.LongestDays")} days"],
            ["browser session", Time("Accounts.SessionLife")],
            ["token of Elsa's API", $"{Time("Tokens.AccessLife")}; {Time("Tokens.RefreshLife")} for a refresh token"],
            ["finished runs that are kept", $"{Count(retention.Most)}, for {retention.Days} days, [by default](settings.md#server)"],
            ["unsent notifications", $"{Count("NoticeBook.MostUnsent")}, for {Time("NoticeBook.Memory")}"],
            ["pause between the retries of a notification", Time("NoticeBook.LongestPause")],
            [
                "a log in a support bundle",
                $"{Count("SupportBundle.MasterLines")} lines on a master, {Count("SupportBundle.WorkerLines")} on a worker",
            ],
        ];
    }

    private static string[][] Workflows() =>
    [
        ["time of one JavaScript expression or Liquid template", Time(Runtime.ScriptTimeout)],
        ["one JavaScript expression", $"{Bytes(Runtime.ScriptMemory)}, 1,000,000 statements, {Runtime.ScriptRecursion} nested calls"],
        [
            "a value that JavaScript returns",
            $"{Count("ScriptValues.MaxDepth")} levels and {Bytes(Runtime.ScriptMemory)}; "
                + $"each value counts {Count("ScriptValues.BytesOfItem")} bytes, each character 1, "
                + $"and each list or object {Count("ScriptValues.BytesOfObject")} more",
        ],
        ["one Liquid template", $"{Count("LiquidTemplate.MaxIterations")} iterations, {Count("LiquidTemplate.MaxDepth")} nested blocks"],
        [
            "one C# expression",
            $"{Count("CSharpExpression.MaxLength")} characters; {Count("CSharpExpression.MaxCost")} operations and characters of strings",
        ],
        [
            "one C# expression with dynamic values",
            $"{Count("DynamicCSharpParser.MostParts")} parts; strings of {Count("DynamicOperators.LongestText")} characters",
        ],
        ["id or name of a workflow", $"{Count("DefinitionSizes.LongestName")} characters"],
        ["description of a workflow", $"{Count("DefinitionSizes.LongestDescription")} characters"],
        ["steps of a workflow, with their containers", Count("DefinitionSizes.MostSteps")],
        ["name of a variable's type", $"{Count("VariableTypes.LongestName")} characters"],
        ["interval of a schedule", $"at least {Time("TimerStimulus.Shortest")}"],
        ["starting deadline of a schedule", $"at least {Time("ScheduledTrigger.ShortestDeadline")}; in a spec, at most 366 days"],
        ["*HTTP Request*", $"{Time(Runtime.HttpTimeout)}, and an answer of {Bytes("HttpSender.LargestAnswer")}"],
        ["retries of an *HTTP Request*", $"{Count("HttpCallStrategy.MostRetries")}, at most {Time("HttpCallStrategy.LongestWait")} apart"],
        ["*Get objects*", $"{Count("GetObjects.MostObjects")} objects and {Count("GetObjects.MostMebibytes")} MiB"],
        ["*Delete objects*, *Wait for condition*", $"{Count("ObjectSelection.MostSelected")} objects"],
        ["runs that one host executes at once", Count(Runtime.MaxConcurrency)],
        ["events that wait for a slow reader", $"{Count("RunEventHub.Capacity")}; older ones are dropped"],
        ["a step's output in `runs show`", $"{Count("RunDetail.MostOutput")} characters"],
    ];

    private static string[][] Exports() =>
    [
        ["passphrase", $"at least {Count("Passphrase.Shortest")} characters"],
        ["header", $"{Bytes("ExportHeader.Longest")}, and 60,000,000 rounds of PBKDF2"],
        ["tables, and columns of a table", Count("ExportContent.MostNames")],
        ["name of a table or column", $"{Count("ExportContent.LongestName")} characters"],
        ["one value", Bytes("ExportContent.LargestValue")],
    ];

    private static string[][] Timeouts()
    {
        var cloud = new ExoscaleOptions();
        return
        [
            ["a step with all its retries", "30 minutes, and 5 minutes for one attempt, [by default](activities.md#retry-inputs)"],
            ["a manifest or chart", $"20 minutes, or {Count("Helm.MostFailures")} failures of Helm; 5 minutes for a Helm hook"],
            ["an HTTP health check", Time("RequestChecks.Patience")],
            ["a request to Exoscale", $"{Time(cloud.AttemptTimeout)}; {cloud.MaxConcurrency} are sent at once"],
            ["retries of a request to Exoscale", $"{cloud.MaxRetries}, at most {Time(cloud.MaxRetryDelay)} apart"],
            ["a request to a bucket or a Kubernetes API server", Time("AnswerDeadline.Limit")],
            ["a request to the identity provider", Time("ProviderChannel.Patience")],
            ["an *HTTP Request* while its host stops", Time(Runtime.RequestGrace)],
            ["any other step while its host stops", $"{Time(Runtime.StopGrace)} more. An interrupted step runs again after the next start"],
            ["a request to a webhook", "30 s; it is repeated for a day"],
            ["a download by Masterplan", $"{Time("ResumedDownload.Stall")} without data. It then resumes, unless the host restarts"],
            ["opening an SSH connection", Time("SshConnection.ConnectLimit")],
            ["a command on a node", Time("NodeLimits.Command")],
            ["a restart on a node", Time("NodeLimits.Restart")],
            ["an upload to a node", Time("NodeLimits.Upload")],
            ["a download on a node", Time("NodeLimits.Download")],
            ["following a run while the server is unreachable", $"{Time("RunEventReader.Patience")}; the run is not affected"],
            ["a migration of the database", $"{Time("StoreEngine.MigrationTimeout")} for each statement"],
        ];
    }

    /// <summary>Most limits are private to the class that enforces them.</summary>
    private static object Constant(string name)
    {
        var parts = name.Split('.');
        var values = Types[parts[0]]
            .Select(type => type.GetField(parts[1], Statics)?.GetValue(null) ?? type.GetProperty(parts[1], Statics)?.GetValue(null))
            .OfType<object>();
        return values.ShouldHaveSingleItem($"The constant {name} was renamed or removed.");
    }

    private static long Number(string constant) => Convert.ToInt64(Constant(constant), CultureInfo.InvariantCulture);

    private static string Count(string constant) => Count(Number(constant));

    private static string Count(long number) => number.ToString("N0", CultureInfo.InvariantCulture);

    private static string Bytes(string constant) => Bytes(Number(constant));

    private static string Bytes(long bytes)
    {
        const int Kibibyte = 1 << 10, Mebibyte = 1 << 20;
        if (bytes % Mebibyte == 0)
            return $"{bytes / Mebibyte} MiB";

        return bytes < Mebibyte && bytes % Kibibyte == 0 ? $"{bytes / Kibibyte} KiB" : $"{Count(bytes)} bytes";
    }

    private static string Time(string constant) => Time((TimeSpan)Constant(constant));

    private static string Time(TimeSpan time)
    {
        var seconds = (long)time.TotalSeconds;
        (string Name, long Seconds)[] units = [("day", 86_400), ("hour", 3_600), ("minute", 60)];
        foreach (var unit in units.Where(unit => seconds % unit.Seconds == 0))
            return seconds == unit.Seconds ? $"1 {unit.Name}" : $"{seconds / unit.Seconds} {unit.Name}s";

        return $"{seconds} s";
    }
}
