using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Activities.Health.Usage;
using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Tests.Health.Usage;

public sealed class DependentKindsTests
{
    private const string Call = "Internal error occurred: failed calling webhook \"a.example\": failed to call webhook: ";
    private const string Conversion = "conversion webhook for example.org/v1, Kind=Widget failed: ";
    private const string OfSecrets = "rules: [{apiGroups: [''], operations: [CREATE], resources: [secrets]}]";

    private static readonly JsonObject[] Namespaces =
    [
        Parse("metadata: {name: apps, labels: {mesh: 'on'}}"),
        Parse("metadata: {name: default}"),
    ];

    [Theory]
    [InlineData(OfSecrets, "secrets")]
    [InlineData($"failurePolicy: Ignore, {OfSecrets}", "")]
    [InlineData("rules: [{apiGroups: ['*'], operations: ['*'], resources: [configmaps, pods/exec]}]", "configmaps")]
    [InlineData("rules: [{apiGroups: [batch], operations: [UPDATE], resources: [cronjobs]}]", "cronjobs.batch")]
    [InlineData("rules: [{apiGroups: [example.org], operations: [CREATE], resources: ['*']}]", "widgets.example.org")]
    [InlineData("rules: [{apiGroups: [''], operations: [DELETE, CONNECT], resources: [secrets]}]", "")]
    public void A_webhook_that_fails_closed_gets_a_trial_for_each_kind(string webhook, string kinds)
    {
        var ofAddOn = Definition("widgets", "{manager: masterplan, operation: Apply}");

        Names(KindTrial.Plan([Parse($"{{name: a, {webhook}}}")], [ofAddOn], Namespaces)).ShouldBe(kinds);
    }

    [Theory]
    [InlineData("namespaceSelector: {}", "default", "")]
    [InlineData("namespaceSelector: {matchLabels: {mesh: 'on'}}", "apps", "")]
    [InlineData("objectSelector: {matchExpressions: [{key: skip, operator: DoesNotExist}]}", "default", "")]
    [InlineData("objectSelector: {matchLabels: {a: b}, matchExpressions: [{key: c, operator: In, values: [d]}]}",
        "default", "a=b,c in (d)")]
    public void A_trial_follows_the_selectors(string selector, string space, string query)
    {
        var trial = KindTrial.Plan([Parse($"{{name: a, {selector}, {OfSecrets}}}")], [], Namespaces).ShouldHaveSingleItem();

        (trial.Namespace, trial.Selector).ShouldBe((space, query));
    }

    [Fact]
    public void Each_webhook_gets_a_trial_before_any_gets_its_second()
    {
        var ofAll = Parse("{name: a, rules: [{apiGroups: [''], operations: [CREATE], resources: ['*']}]}");
        var ofJobs = Parse("{name: b, rules: [{apiGroups: [batch], operations: [CREATE], resources: [jobs]}]}");
        var plain = Definition("gadgets", "{manager: helm, fieldsV1: {'f:spec': {'f:conversion': {'f:strategy': {}}}}}");
        var converted = Definition("widgets", "{manager: helm, fieldsV1: {'f:spec': {'f:conversion': {'f:webhook': {}}}}}");

        var trials = KindTrial.Plan([ofAll, ofJobs], [plain, converted], Namespaces);

        Names(trials).ShouldStartWith("widgets.example.org secrets jobs.batch configmaps");
        Names(trials).ShouldEndWith("nodes gadgets.example.org");
    }

    [Theory]
    [InlineData("secrets", true, true, true, "new in default")]
    [InlineData("secrets", true, false, true, "patch of old")]
    [InlineData("secrets", false, false, true, "nothing")]
    [InlineData("pods", true, true, true, "patch of old")]
    [InlineData("pods", true, true, false, "copy in default")]
    [InlineData("pods", false, true, true, "bare in default")]
    public void The_dry_run_is_one_that_the_webhook_sees(string plural, bool exists, bool mayCreate, bool mayUpdate, string expected)
    {
        var kind = new ServedKind("v1", Parse($"{{name: {plural}, kind: Any, namespaced: true}}"));
        var existing = exists ? Parse("{metadata: {name: old, namespace: apps, uid: '1'}, data: {a: b}, status: {}}") : null;

        var write = kind.WriteFor(new("", plural) { MayCreate = mayCreate, MayUpdate = mayUpdate }, existing);

        var steps = write?.Path.Split('/');
        var described = write switch
        {
            null => "nothing",
            { NewObject: null } => $"patch of {steps![^1]}",
            { IsBare: true } => $"bare in {steps![^3]}",
            _ when write.NewObject.ContainsKey("data") => $"copy in {steps![^3]}",
            _ => $"new in {steps![^3]}",
        };
        described.ShouldBe(expected);
        (write?.NewObject).Fields("metadata.uid").ShouldBeEmpty();
    }

    [Theory]
    [InlineData(500, $"{Call}tls: failed to verify certificate: x509: unknown authority", false, "write a.example")]
    [InlineData(500, $"{Call}context deadline exceeded", false, "write a.example")]
    [InlineData(500, $"{Call}dial tcp 10.0.0.1:443: connection refused", true, "write a.example")]
    [InlineData(500, $"{Call}EOF", true, "")]
    [InlineData(500, $"{Conversion}service \"gone\" not found", true, "conversion widgets.example.org")]
    [InlineData(500, $"{Conversion}the spec is missing", true, "")]
    [InlineData(500, $"{Conversion}EOF", false, "conversion widgets.example.org")]
    [InlineData(500, $"admission webhook \"b\" denied the request: {Call}dial tcp", false, "")]
    [InlineData(403, "admission webhook \"a.example\" denied the request: no", false, "")]
    [InlineData(422, "Widget \"x\" is invalid: spec: Required value", true, "")]
    [InlineData(500, "etcdserver: request timed out", false, "")]
    public void Only_a_failed_call_is_a_fault(int status, string text, bool isBare, string expected)
    {
        var trial = new KindTrial("example.org", "widgets") { IsCustom = true };

        var fault = KindFaults.OfWrite(trial, new(text, (HttpStatusCode)status), isBare);

        $"{fault?.Kind} {fault?.To}".Trim().ShouldBe(expected);
    }

    [Theory]
    [InlineData(401, true)]
    [InlineData(403, false)]
    [InlineData(405, false)]
    [InlineData(429, false)]
    [InlineData(501, false)]
    [InlineData(503, true)]
    public void An_APIService_may_refuse_a_list_but_must_answer(int status, bool isFault) =>
        (KindFaults.OfApiService("v1.example.org", new("No", (HttpStatusCode)status)) is not null).ShouldBe(isFault);

    private static JsonObject Definition(string plural, string manager) =>
        Parse($"metadata: {{name: {plural}.example.org, managedFields: [{manager}]}}");

    private static string Names(IEnumerable<KindTrial> trials) => string.Join(' ', trials.Select(trial => trial.Name));

    private static JsonObject Parse(string yaml) => YamlObjects.Parse(yaml)[0].AsObject();
}
