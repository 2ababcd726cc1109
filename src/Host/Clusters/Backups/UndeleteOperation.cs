using Masterplan.Activities.Claims;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;
using Masterplan.Activities.Undeletion;
using Masterplan.Host.Clusters.Backups;
using Masterplan.Host.Clusters.Operations;

[assembly: Operation(typeof(UndeleteOperation))]

namespace Masterplan.Host.Clusters.Backups;

internal sealed class UndeleteOperation : Operation
{
    /// <summary>The form's switches are called "pick NAMESPACE OBJECT".</summary>
    private const string Pick = "pick";
    private const int MostOffers = 100;

    public static OperationInput Namespace { get; } = new("Namespace", InputKind.Text, "The namespace whose missing objects return.")
    {
        ValueName = "NAME",
        Label = "Namespace",
    };

    public static OperationInput Objects { get; } =
        new("Objects", InputKind.Names, "Only this object, such as deployment/web. May be repeated.")
        {
            Option = "--object",
            ValueName = "KIND/NAME",
            Label = "Only these objects, such as deployment/web, with commas between them",
        };

    public static OperationInput Backup { get; } = new("Backup", InputKind.Text, "The backup's id (default: the newest that has them).")
    {
        ValueName = "ID",
        Label = "Backup; empty takes the newest that has them",
        ChoicesAsync = BackupsAsync,
    };

    public static OperationInput RevertClaims { get; } = new(
        "RevertClaims",
        InputKind.Names,
        "Take this claim back to the backup's data. Its pods restart, and its newer volume is kept. May be repeated.")
    {
        Option = "--revert-claim",
        ValueName = "NAME",
        Label = "Claims that go back to the backup's data, with commas between them",
        IsLater = true,
    };

    public override string Id => WorkflowIds.Undelete;

    public override string Command => "undelete";

    public override string Summary => "Put deleted objects and volume data back from a backup.";

    public override string Label => "Undelete";

    public override int Rank => 83;

    public override IReadOnlyList<OperationInput> Inputs => [Namespace, Objects, Backup, RevertClaims];

    public override Consent Consent => Consent.Losses;

    public override Footprint Footprint => Footprint.Harmless;

    public override TimeSpan? LongestCheck => TimeSpan.FromHours(1);

    public override async Task CheckAsync(OperationScope scope)
    {
        var request = new UndeleteRequest(scope.Input.Text(Namespace), scope.Input.Text(Objects), scope.Input.Text(Backup))
        {
            RevertClaims = scope.Input.Text(RevertClaims),
        };
        var cluster = await scope.OfClusterAsync();
        var saved = await scope.Get<BackupReader>().FindAsync(cluster, request);
        if (request.Reverted.Length > 0 && await cluster.FindApiServerAsync() is { } api)
            await UndeletePlan.ReadAsync(cluster, api, request, saved);
    }

    public override string? ClosingText(RunSummary summary) => summary switch
    {
        { IsSuccess: false } => null,
        { Warnings.Count: > 0 } => "Not everything is as in the backup; see the warnings.",
        { Changes: 0 } => "No object of that backup is missing. To search older backups, name the object with --object. "
            + "To get a claim's earlier data, add --revert-claim.",
        _ => $"The objects are back. List them with: ./masterplan runs show {summary.Run}{summary.There}",
    };

    public override async Task<IReadOnlyList<FormField>> FieldsAsync(OperationScope scope) =>
        [.. await OffersAsync(scope), .. await base.FieldsAsync(scope)];

    public override async Task<OperationPlan> PlanAsync(OperationScope scope, FormValues form)
    {
        var plan = await base.PlanAsync(scope, form);
        var picks = form.Names.Select(name => name.Split(' ', 3)).Where(words => words is [Pick, _, _]).ToList();
        if (picks.Count == 0)
            return plan;

        var spaces = picks.Select(words => words[1]).Append(plan.Input.Text(Namespace)).Except([""]).ToList();
        var objects = picks.Select(words => words[2]).Append(plan.Input.Text(Objects)).Except([""]).ToList();
        var isWhole = picks.Exists(words => words[2].Length == 0);
        if (spaces.Count > 1 || (isWhole && picks.Exists(words => words[1].Length == 0)))
            throw new ConfigurationException("The form", Namespace.Path, "Choose the objects of one namespace at a time.");

        plan.Input.Values[Namespace.Name] = spaces.SingleOrDefault("");
        plan.Input.Values[Objects.Name] = isWhole ? "" : string.Join(',', objects);
        return plan;
    }

    private static async Task<IReadOnlyList<string>> BackupsAsync(OperationScope scope)
    {
        var backups = await scope.Get<EtcdBackups>().ListAsync(scope.Cluster, scope.CancellationToken);
        return ["", .. backups.Select(backup => backup.Id)];
    }

    /// <summary>The objects that were deleted since the newest backup.</summary>
    private static async Task<IEnumerable<FormField>> OffersAsync(OperationScope scope)
    {
        try
        {
            var differences = await BackupDiff.ReadAsync(await scope.OfClusterAsync(), EtcdBackups.Latest);
            return differences.Where(one => one.Change == ObjectDifference.Deleted).Take(MostOffers).Select(Offer);
        }
        catch (MasterplanException)
        {
            // The plan reports why no backup can be read.
            return [];
        }
    }

    private static FormField Offer(ObjectDifference deleted)
    {
        if (deleted.Object.Split('/') is ["namespace", var space])
            return new($"{Pick} {space} ", $"The whole namespace {space}", FieldKind.Check);

        var label = deleted.Namespace.Length == 0 ? deleted.Object : $"{deleted.Object} in {deleted.Namespace}";
        return new($"{Pick} {deleted.Namespace} {deleted.Object}", label, FieldKind.Check);
    }
}
