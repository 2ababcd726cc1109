using Masterplan.Activities.Safeguards.Frames;

namespace Masterplan.Host.Tests.Manual;

internal static class SafeguardReference
{
    public static Markdown Turns() => Table(
        ["Workflow", "A master is changed only when", "Drain", "Gate", "Notes"],
        SafeguardRules.Turns,
        rules => [QuorumOf(rules), DrainOf(rules), Mark(rules.PassesGate && !rules.Removes), NoteOf(rules)]);

    public static Markdown Operations() => Table(
        [
            "Workflow", "Lock", "Backup", "Baseline", "Gate of new nodes", "Spread add-ons", "Update bucket", "Healthy control plane",
            "Gate of the cluster",
        ],
        SafeguardRules.Operations,
        rules =>
        [
            Mark(rules.LockPurpose is not null), Mark(rules.BacksUp), Mark(rules.NotesBaseline), Mark(rules.TestsNewNodes), Mark(rules.MovesPods),
            Mark(rules.UpdatesBucket), Mark(rules.WaitsForControlPlane), Mark(rules.TestsCluster),
        ]);

    /// <summary>Workflows with the same cells share a row.</summary>
    private static Markdown Table<TRules>(string[] columns, Dictionary<string, TRules> workflows, Func<TRules, string[]> cellsOf)
    {
        var rows = workflows
            .GroupBy(workflow => string.Join('|', cellsOf(workflow.Value)))
            .Select(alike => cellsOf(alike.First().Value).Prepend(Markdown.Codes(alike.Select(workflow => workflow.Key))).ToArray());

        var page = new Markdown();
        page.Table(columns, rows);
        return page;
    }

    private static string Mark(bool applies) => applies ? "yes" : "";

    private static string QuorumOf(TurnRules rules) => rules switch
    {
        { RefusesMasters: true } => "never",
        { Quorum: QuorumRule.AllMembers } => "all etcd members are healthy",
        { Quorum: QuorumRule.AllOthers } => "all other members are healthy or lost",
        { Quorum: QuorumRule.InBody } => "its own steps or its caller have checked etcd",
        _ => "etcd has a quorum without it",
    };

    private static string DrainOf(TurnRules rules) => rules switch
    {
        { Drains: true } => "yes",
        { ChangesVersion: true } => "by *Drain and upgrade node*",
        { Replaces: true } => "by `node-remove`",
        _ => "no",
    };

    private static string NoteOf(TurnRules rules) => rules switch
    {
        { ChangesVersion: true } => "A rollback skips a broken worker, which a repair then fixes.",
        { Reboots: true } => "It also holds the reboot lock.",
        { Replaces: true } => "The cloud must be able to deliver a successor.",
        { Removes: true } => "The [last check](#the-last-check-before-each-stop-or-deletion) comes before the deletion.",
        _ => "",
    };
}
