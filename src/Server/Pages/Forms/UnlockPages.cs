using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;
using Masterplan.Server.Pages.Clusters;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Pages.Forms;

/// <summary>The form of <c>masterplan maintenance --unlock</c>, which starts no run.</summary>
internal static class UnlockPages
{
    private const string Path = "/clusters/{name}/unlock";

    private static readonly FormField Holder = new("holder", "The run or machine id that holds it", FieldKind.Text) { IsRequired = true };

    public static void MapUnlock(this IEndpointRouteBuilder app)
    {
        app.MapGet(Path, AnswerAsync).Demand(AccessRole.Operator);
        app.MapPost(Path, AnswerAsync).Audited("Release a lock", AccessRole.Operator);
    }

    private static async Task<IResult> AnswerAsync(string name, HttpContext context)
    {
        if (await context.Service<ClusterRegistry>().FindAsync(name, context.RequestAborted) is null)
            return Message.NotFound();
        if (HttpMethods.IsGet(context.Request.Method))
            return Ask(name, OperationPages.Proposed(Holder, context.Request), []);

        context.Concerns(name);
        var holder = OperationPages.Filled(Holder, await OperationPages.ReadAsync(context));
        if (string.IsNullOrWhiteSpace(holder.Value))
            return Ask(name, holder, ["Name the holder of the lock."]);
        try
        {
            AuditTrail.Describe($"Release a lock: {Printable.Line(holder.Value)}");
            await context.Service<ClusterLocks>().ReleaseAsync(name, holder.Value.Trim(), context.RequestAborted);
            return View.SeeOther(ClusterPath.Of(name), context);
        }
        catch (MasterplanException refused)
        {
            return Ask(name, holder, OperationPages.Faults(refused));
        }
    }

    private static IResult Ask(string cluster, FormField holder, IReadOnlyList<string> faults) =>
        OperationPages.Show(new(new(cluster, "Release lock"), [holder], faults)
        {
            About = "Release the disruption lock of a run that has ended, or the reboot lock of a machine that no longer reboots.",
            Button = "Release the lock",
        });
}
