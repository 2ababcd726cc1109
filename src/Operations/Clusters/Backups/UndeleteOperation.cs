using Masterplan.Activities.Backups;
using Masterplan.Activities.Backups.Undeletion;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;

[assembly: Operation(typeof(UndeleteOperation))]

namespace Masterplan.Operations.Clusters.Backups;

internal sealed class UndeleteOperation : Operation
{
    /// <summary>The form's switches are called "pick NAMESPACE OBJECT".</summary>
    private const string Pick = "pick";
    private const int MostOffers = 100;

    public static OperationInput Namespace { get; } = new("Namespace", InputKind.Text, "The namespace whose missing objects are restored.")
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
        "Take this PVC back to the backup's data. Its pods restart, and its newer volume is kept. May be repeated.")
    {
        Option = "--revert-claim",
        ValueName = "NAME",
        Label = "PVCs that go back to the backup's data, with commas between them",
        IsLater = true,
    };

    public static OperationInput From { get; } = new(
        "From", InputKind.Text,
        "Take the objects from this cluster's backup, with their Secrets. Needs an admin.")
    {
        ValueName = "CLUSTER",
        Label = "From the backup of this other cluster, with its Secrets (admins only)",
        IsLater = true,
    };

    public static OperationInput Bucket { get; } = new(
        "Bucket", InputKind.Text,
        "Read the backup from this bucket. Needs an admin, and the backup's key ring.")
    {
        ValueName = "URL",
        Label = "From the bucket at this address (admins only)",
        IsLater = true,
    };

    public override string Id => WorkflowIds.Undelete;

    public override string Command => "undelete";

    public override string Summary => "Put deleted objects and volume data back from a backup.";

    public override string Label => "Undelete";

    public override int Rank => 83;

    public override IReadOnlyList<OperationInput> Inputs =>
        [Namespace, Objects, Backup, RevertClaims, From, Bucket];

    public override Consent Consent => Consent.Losses;

    public override Footprint Footprint => Footprint.Harmless with { Duties = Duties.ReadOtherBackups };

    public override TimeSpan? LongestCheck => TimeSpan.FromHours(1);

    public override ConfigurationFault? RefusalOfOperator(RunInput input)
    {
        if (!RequestOf(input).IsForeign(input.Cluster))
            return null;

        var option = input.Text(Bucket).Length > 0 ? Bucket : From;
        return new(option.Path, "Only an admin may read another cluster's backup, because it has Secrets.");
    }

    public override string? StartNotice(RunInput input)
    {
        var request = RequestOf(input);
        if (!request.IsForeign(input.Cluster))
            return null;

        return $"Secrets of cluster '{request.SourceFor(input.Cluster)}' come along. "
            + $"Users of '{input.Cluster}' can read them, and the workloads start with them.";
    }

    public override Task<IReadOnlyList<Loss>> LossesAsync(OperationScope scope) =>
        Task.FromResult<IReadOnlyList<Loss>>(StartNotice(scope.Input) is { } notice ? [Loss.Remark(notice)] : []);

    public override async Task CheckAsync(OperationScope scope)
    {
        var request = RequestOf(scope.Input);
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
            + "To get a PVC's earlier data, add --revert-claim.",
        _ => $"The objects are back. List them with: {summary.Line("runs", "show", summary.Run)}",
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

    private static UndeleteRequest RequestOf(RunInput input) =>
        new(input.Text(Namespace), input.Text(Objects), input.Text(Backup))
        {
            RevertClaims = input.Text(RevertClaims),
            From = input.Text(From),
            Bucket = input.Text(Bucket),
        };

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
        catch (Exception exception) when (exception is MasterplanException or NotYetException)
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
