using Masterplan.Operations.Approvals;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

internal static class ApprovalsCommand
{
    private const string Listing = "List the plans that wait for approval.";

    private static readonly Argument<string> Id = new("approval") { HelpName = "approval", Description = "The approval's id." };
    private static readonly Option<bool> All = CommonOptions.Of<bool>("--all", null, "List the recent closed approvals too.");
    private static readonly Option<string?> Reason = CommonOptions.Of<string?>("--reason", "TEXT", "Why, for the audit log and the run.");

    public static Command Create() => new Command("approvals", $"{Listing} Show, approve or reject one.")
    {
        All,
        CommonOptions.Server,
        CommonOptions.Create("list", Listing, All, CommonOptions.Server).Asking(ListAsync),
        CommonOptions.Create("show", "Show an approval with its plan.", Id, CommonOptions.Server).Asking(ShowAsync),
        Deciding("approve", "Approve a plan in your name, so that its run continues."),
        Deciding("reject", "Reject a plan in your name."),
    }.Asking(ListAsync);

    /// <summary>For the status of a cluster.</summary>
    public static void WriteOpen(IEnumerable<ApprovalLine> approvals)
    {
        foreach (var one in approvals)
            Console.WriteLine(Printable.Line($"Approval needed: {one.Subject}. Details: {Hints.Code("approvals", "show", one.Id)}"));
    }

    private static Command Deciding(string action, string description) =>
        CommonOptions.Create(action, description, Id, Reason, CommonOptions.Server).Asking(async (host, parsed, cancellationToken) =>
        {
            var request = new DecisionRequest(parsed.GetValue(Reason));
            var approval = await host.PostAsync<ApprovalLine>($"{PathOf(parsed)}/{action}", request, cancellationToken);
            var outcome = approval.IsOpen ? approval.Outcome() : $"was {approval.Status}.";
            var text = $"'{approval.Subject}' {outcome} Follow its run with: {Hints.Code("runs", "show", approval.Run)}";
            parsed.Print(approval, Printable.Line(text));
        });

    private static async Task ListAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        var path = parsed.GetValue(All) ? "api/approvals?all=true" : "api/approvals";
        var approvals = await host.GetAsync<IReadOnlyList<ApprovalLine>>(path, cancellationToken);
        parsed.Print(approvals, () => Write(approvals));
    }

    private static void Write(IReadOnlyList<ApprovalLine> approvals)
    {
        if (approvals.Count == 0)
        {
            Console.WriteLine("No plan waits for approval.");
            return;
        }

        Output.PrintTable(["APPROVAL", "CLUSTER", "SUBJECT", "STATUS", "EXPIRES"], approvals.Select(Row));

        static string[] Row(ApprovalLine one) =>
        [
            one.Id, one.Cluster, one.Subject, one.DecidedBy is null ? one.Status : $"{one.Status} by {one.DecidedBy}",
            one.IsOpen ? $"{one.ExpiresAt.UtcDateTime:yyyy-MM-dd HH:mm} UTC" : "",
        ];
    }

    private static async Task ShowAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        var one = await host.GetAsync<ApprovalLine>(PathOf(parsed), cancellationToken);
        List<string> lines =
        [
            one.Subject,
            .. one.Plan.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => $"  {line.TrimEnd()}"),
            .. one.Consequences.Select(consequence => $"  - {consequence}"),
            $"The approval for cluster '{one.Cluster}' {one.Outcome()}",
            one.IsOpen
                ? $"Decide with: {Hints.Code("approvals", "approve", one.Id)} or {Hints.Code("approvals", "reject", one.Id)}"
                : $"Its run: {Hints.Code("runs", "show", one.Run)}",
        ];
        if (one is { IsOpen: true, OnRejection.Length: > 0 })
            lines.Insert(lines.Count - 1, one.OnRejection);
        parsed.Print([one], () => lines.ForEach(line => Console.WriteLine(Printable.Line(line))));
    }

    private static string PathOf(ParseResult parsed) => $"api/approvals/{Uri.EscapeDataString(parsed.GetValue(Id)!)}";
}
