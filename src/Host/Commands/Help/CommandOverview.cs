namespace Masterplan.Host.Commands.Help;

/// <summary>All commands on one screen of 80 columns and 24 lines.</summary>
internal static class CommandOverview
{
    private const string Groups = """
          init        Write the spec of a new cluster
          plan        Show what a spec would change
          apply       Make a cluster equal to its spec
          status      Show health, nodes and runs
          kubeconfig  Get access for kubectl
          upgrade     Move to another Kubernetes version
          runs        List, show, retry or cancel runs
          serve       Run the web console and the schedules

        Change:    bootstrap, worker-add, worker-remove, master-remove, teardown
        Maintain:  backup, patch, maintenance, certificates, rotate, compact, unprotect
        Repair:    rollback, recover, restore, undelete, drain-cleanup
        Replace:   master-replace, worker-replace, key-ring
        Inspect:   doctor, health, spec, logs, ssh, audit, support-bundle, artifacts
        Automate:  run, staged-upgrade, workflows, schedules, approvals, notifications
        Access:    users, groups, keys, ssh-key, registry-login, registry-logout
        Try:       selftest, rehearsal, simulate
        Other:     secrets, forget, export, import, migrate, completion, version
        """;

    /// <summary>A new operation is listed even before it has a group.</summary>
    public static string Text(Command root, string program)
    {
        var grouped = Groups.Split(' ', ',', '\n').Append("help");
        var others = root.Subcommands
            .Where(command => !command.Hidden)
            .Select(command => command.Name)
            .Except(grouped)
            .ToList();

        var groups = Groups;
        if (others.Count > 0)
            groups += "\nMore:      " + string.Join(", ", others);

        return $"""
            Masterplan builds and looks after Kubernetes clusters on Exoscale.
            Usage: {program} COMMAND [CLUSTER] [--json] [--data DIR] [options]

            {groups}

            Options and examples: {program} help COMMAND
            """;
    }
}
