using Masterplan.Activities.Cloud.Selftest;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Monitoring.Doctor;

namespace Masterplan.Operations.Clusters.Selftest;

internal sealed class AccountProblems : IAccountProblems
{
    public async Task<IReadOnlyList<string>> FindAsync(ClusterScope scope)
    {
        var lines = await new AccountChecks(scope).RunAsync();
        var failed = lines.Where(line => line is { IsFalse: true, HarmsHealth: true });
        return [.. failed.Select(line => $"The check '{line.Key}' failed. {line.Text}")];
    }
}
