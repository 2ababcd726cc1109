using System.Text.RegularExpressions;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Kit;

/// <summary>A person who types the commands that `status` and `plan` print, and starts machines that are powered off.</summary>
internal sealed partial class PrintedRemedies(Stage stage)
{
    private const int MostRounds = 6;

    /// <summary>These commands only show something, or accept the state as it is.</summary>
    private static readonly string[] NoRepairs = ["status", "logs", "doctor", "plan", "spec", "runs", "backup", "backups", "support-bundle", "approvals"];

    private readonly List<string> _typed = [];

    /// <summary>Returns what is still wrong at the end. Empty if the cluster is healthy and matches its spec.</summary>
    public async Task<string> FollowAsync()
    {
        var complaint = await ComplaintAsync();
        for (var round = 0; round < MostRounds && complaint.Length > 0; round++)
        {
            if (complaint.Contains("powered off", StringComparison.Ordinal) || complaint.Contains("is stopped", StringComparison.Ordinal))
                await StartMachinesAsync();
            else if (CommandsIn(complaint).Except(_typed).FirstOrDefault() is { } command)
                await TypeAsync(command);

            await Task.Delay(TimeSpan.FromMinutes(2), stage.Clock);
            complaint = await ComplaintAsync();
        }

        return complaint.Length == 0 ? "" : $"After [{string.Join("; ", _typed)}]: {complaint}";
    }

    private static IEnumerable<string> CommandsIn(string text) =>
        from match in Command().Matches(text)
        let command = match.Groups["command"].Value
        where !NoRepairs.Contains(command.Split(' ')[1]) && !Placeholder().IsMatch(command) && !OnlyLooks().IsMatch(command)
        select command;

    private async Task<string> ComplaintAsync()
    {
        var status = await stage.RunPlainAsync("status", "demo");
        var attention = status.Lines.Select(line => line.Text).Where(line => line.StartsWith("Attention", StringComparison.Ordinal));
        var isWell = status.Output.Contains(" is healthy", StringComparison.Ordinal) && attention.All(IsAboutBackups);
        var plan = await stage.RunPlainAsync("plan", "demo", "--exit-code");
        if (plan.ExitCode != 0)
            return $"{status.Output} {status.Errors} {plan.Output} {plan.Errors} `masterplan bootstrap demo`";

        return isWell ? "" : $"{status.Output} {status.Errors}";
    }

    /// <summary>A new cluster has no backup yet.</summary>
    private static bool IsAboutBackups(string attention) => attention.Contains("`masterplan backup demo", StringComparison.Ordinal);

    private async Task TypeAsync(string command)
    {
        _typed.Add(command);
        var words = command.Split(' ');
        if (words[0] == "kubectl")
        {
            await stage.KubectlAsync(words[1..]);
            return;
        }

        var ended = await stage.RunPlainAsync(words[1..]);
        if (ended.Errors.Contains("--yes", StringComparison.Ordinal))
            await stage.RunPlainAsync([.. words[1..], "--yes"]);
    }

    private async Task StartMachinesAsync()
    {
        using var cloud = stage.Cloud();
        foreach (var instance in await cloud.Instances.ListAsync())
        {
            if (instance.State == Exoscale.Instances.InstanceState.Stopped)
                await cloud.Instances.StartAsync(instance.Id);
        }
    }

    [GeneratedRegex("(?:`|: )(?:\\./)?(?<command>(?:masterplan|kubectl) [^`\n]+)")]
    private static partial Regex Command();

    [GeneratedRegex("^masterplan ssh (?!.*systemctl (re)?start)|^kubectl (get|describe|logs)")]
    private static partial Regex OnlyLooks();

    [GeneratedRegex("[A-Z]{3}")]
    private static partial Regex Placeholder();
}
