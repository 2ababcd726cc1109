using Masterplan.Activities.Cloud;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Composition;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Iam;
using static Masterplan.Operations.Monitoring.Doctor.DoctorLine;

namespace Masterplan.Operations.Monitoring.Doctor;

/// <summary>Asks Exoscale whether this key could build the plan. It only reads.</summary>
internal sealed class AccountChecks(ClusterScope scope)
{
    private const string Policy = "the policy in docs/exoscale.md";

    /// <summary>An unknown zone has no address to ask, and a policy may allow only the cluster's zone.</summary>
    private IExoscaleApi Cloud { get; set; } =
        scope.Service<IClouds>().Zone(KnownZones.FirstToAsk(scope.Plan.Spec));

    private CancellationToken Token => scope.CancellationToken;

    private string QuotaRemedy => scope.Service<IClouds>().IsRehearsal
        ? "The rehearsal has the quotas of a new account. Tear down another cluster, or use another data folder with --data."
        : "Ask Exoscale's support for a higher quota.";

    public async Task<IReadOnlyList<Condition>> RunAsync()
    {
        var first = await Task.WhenAll(TryAsync(scope, "clock", ClockAsync), TryAsync(scope, "key", KeyAsync));
        string[] later = ["policy", "zone", "types", "quota", "spec"];
        if (first[1].HarmsHealth)
            return [.. first, .. later.Select(check => Unknown(check, "Exoscale was not asked.", "Fix the checks above first."))];

        var faults = FaultsAsync();
        var rest = await Task.WhenAll(
            TryAsync(scope, "policy", PolicyAsync),
            OfPlan("zone", $"{scope.Plan.Spec.Zone} exists."),
            OfPlan("types", "The account may use all instance types of the spec."),
            OfPlan("quota", "It has room for the instances, elastic IPs, templates and API keys."),
            OfPlan("spec", "Its networks and add-ons fit this account."));
        return [.. first, .. rest, .. await UnrecordedAsync()];

        Task<Condition> OfPlan(string check, string good) => TryAsync(scope, check, async _ =>
        {
            var found = (await faults).Where(fault => CheckOf(fault) == check).ToList();
            var remedy = check == "quota" ? QuotaRemedy : "Change the spec.";
            return found.Count == 0 ? Ok(check, good) : Failed(check, string.Join(' ', found), remedy);
        });
    }

    /// <summary>The other checks report a cloud that does not answer.</summary>
    private async Task<IReadOnlyList<Condition>> UnrecordedAsync()
    {
        if (scope.Plan.CreatedAt is not null)
            return [];

        var line = await TryAsync(scope, "records", async check =>
            await UnrecordedCluster.DescribeAsync(scope.Service<IClouds>(), scope.Plan, Token) is { } found
                ? Failed(check, $"The cluster exists. {found}", UnrecordedCluster.AdviceFor(scope.Plan))
                : Ok(check, ""));
        return line.IsFalse ? [line] : [];
    }

    private static string CheckOf(ConfigurationFault fault) => fault.Path switch
    {
        "zone" => "zone",
        "" or "workers.count" => "quota",
        var path when path.EndsWith(".instanceType", StringComparison.Ordinal) => "types",
        _ => "spec",
    };

    private async Task<IReadOnlyList<ConfigurationFault>> FaultsAsync()
    {
        try
        {
            await scope.Service<PlanChecks>().CheckAsync(scope.Plan, Token);
            return [];
        }
        catch (ConfigurationException refusal)
        {
            return refusal.Faults;
        }
    }

    private async Task<Condition> ClockAsync(string check)
    {
        const string Remedy = "Set this machine's clock, for example with `timedatectl set-ntp true`.";
        if (await Cloud.Zones.GetTimeAsync(Token) is not { } theirs)
            return Unknown(check, "Exoscale's answer has no date.", Remedy);

        var minutes = (Surroundings.Current.Clock.GetUtcNow() - theirs).Duration().TotalMinutes;
        var message = $"This machine's clock is {minutes:0} min off. Signatures and new certificates depend on it.";
        return minutes switch
        {
            < 1 => Ok(check, "It agrees with Exoscale's."),
            < 5 => Warning(check, message, Remedy),
            _ => Failed(check, message, Remedy),
        };
    }

    /// <summary>The list of zones needs no signature, so it proves no key.</summary>
    private async Task<Condition> KeyAsync(string check)
    {
        var zones = Cloud.Zones.ListAsync(scope.Plan.Spec.Zone, Token);
        if (await FaultOfAsync(zones) is { } unreachable)
            return Failed(check, unreachable.Message, "Check this host's network, and https://exoscalestatus.com.");
        if ((await zones).Any(zone => zone.Name == scope.Plan.Spec.Zone))
            Cloud = scope.Cloud;

        var faults = (await Task.WhenAll(
            FaultOfAsync(Cloud.Quotas.ListAsync(Token)),
            FaultOfAsync(Cloud.InstanceTypes.ListAsync(Token)),
            FaultOfAsync(Cloud.Instances.ListAsync(null, Token)))).ToList();
        if (faults.TrueForAll(fault => fault is not null))
            return Failed(check, faults[0]!.Message, "If the clock is right, check EXOSCALE_API_KEY and EXOSCALE_API_SECRET.");

        return scope.Service<IClouds>().IsRehearsal
            ? Warning(check, "This is a rehearsal, so these checks say nothing about your account.",
                "For Exoscale, set EXOSCALE_API_KEY and EXOSCALE_API_SECRET.")
            : Ok(check, "Exoscale accepts it.");
    }

    private async Task<Condition> PolicyAsync(string check)
    {
        var role = await OptionalAsync(RoleAsync());
        var organization = await OptionalAsync(Cloud.Iam.GetOrganizationPolicyAsync(Token));
        var verdicts = KeyPolicy.NeededBy(scope.Plan).ToLookup(
            one => KeyPolicy.Allows(role?.Policy, one.Service, one.Operation) & KeyPolicy.Allows(organization, one.Service, one.Operation),
            one => one.Operation);
        var refused = string.Join(", ", verdicts[false].Union(await RefusedReadsAsync()));
        if (refused.Length > 0)
            return Failed(check, $"The key may not call: {refused}.", $"Give its role {Policy}, and check that of the organization.");
        if (!verdicts[null].Any())
            return Ok(check, "It allows every operation that this spec needs.");

        var why = role is null || organization is null ? "the key may not read its policies" : "a rule is no plain list of operations";
        return Unknown(check, $"Reads work. Writes are not proven, because {why}.", $"Compare the key's role with {Policy}.");
    }

    private async Task<IamRole?> RoleAsync()
    {
        var id = scope.Service<CloudEndpoint>().ApiKey;
        var key = await OptionalAsync(Cloud.Iam.GetKeyAsync(id, Token))
            ?? (await Cloud.Iam.ListKeysAsync(Token)).FirstOrDefault(listed => listed.Key == id);
        return key is null ? null : await Cloud.Iam.FindRoleAsync(key.RoleId, Token);
    }

    private async Task<List<string>> RefusedReadsAsync()
    {
        var reads = new Dictionary<string, Task>
        {
            ["list-quotas"] = Cloud.Quotas.ListAsync(Token),
            ["list-instance-types"] = Cloud.InstanceTypes.ListAsync(Token),
            ["list-instances"] = Cloud.Instances.ListAsync(null, Token),
            ["list-templates"] = Cloud.Templates.ListAsync(Visibility.Private, null, Token),
            ["list-security-groups"] = Cloud.SecurityGroups.ListAsync(Token),
            ["list-anti-affinity-groups"] = Cloud.AntiAffinityGroups.ListAsync(Token),
            ["list-elastic-ips"] = Cloud.ElasticIps.ListAsync(Token),
            ["get-ssh-key"] = Cloud.SshKeys.FindAsync(scope.Plan.SshKeyName, Token),
        };
        var faults = await Task.WhenAll(reads.Values.Select(FaultOfAsync));
        return [.. reads.Keys.Where((_, index) => faults[index]?.Kind == ExoscaleErrorKind.Credentials)];
    }

    private static async Task<T?> OptionalAsync<T>(Task<T> call) => await FaultOfAsync(call) is null ? await call : default;

    private static async Task<ExoscaleException?> FaultOfAsync(Task call)
    {
        try
        {
            await call;
            return null;
        }
        catch (ExoscaleException fault)
        {
            return fault;
        }
    }
}
