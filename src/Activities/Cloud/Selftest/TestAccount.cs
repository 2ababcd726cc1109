using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Upgrades.Patches;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;

namespace Masterplan.Activities.Cloud.Selftest;

[Activity("Masterplan", "Self-test",
    "Checks the key, its policy and the quota, and chooses the patch to upgrade to. Orders nothing.",
    DisplayName = "Test account")]
public sealed class TestAccount : SelftestStep
{
    private static readonly StepProperty<int> LooksProperty = new("Looks");

    /// <summary>A check also fails if the cloud's API has a bad moment.</summary>
    private const int MostLooks = 3;

    [Output(DisplayName = "First spec", Description = "The spec with one master and one worker.")]
    public Output<string> FirstSpec { get; set; } = default!;

    [Output(DisplayName = "Target", Description = "The version to upgrade to.")]
    public Output<string> Target { get; set; } = default!;

    [Output(DisplayName = "Last spec", Description = "The upgraded spec with three masters and one worker.")]
    public Output<string> LastSpec { get; set; } = default!;

    private protected override string StageOf(ActivityExecutionContext context) => Stages.Account;

    private protected override async Task<Progress> TestAsync(SelftestScope test)
    {
        var (context, scope) = (test.Context, test.Of(test.Spec.WithThreeMasters()));
        if (await scope.Service<IAccountProblems>().FindAsync(scope) is [_, ..] problems)
        {
            var looks = context.Get(LooksProperty) + 1;
            context.Set(LooksProperty, looks);
            var cause = string.Join(' ', problems);
            return looks < MostLooks ? Progress.NotYet(cause) : throw new SelftestException(cause);
        }

        await NoteAccountAsync(test, scope);
        if (test.Record.Version.Length == 0)
            await ChoosePatchAsync(test, scope);

        var last = test.Record.Version is { Length: > 0 } version ? test.Spec.At(version) : test.Spec;
        context.Set(FirstSpec, test.Record.Spec);
        context.Set(Target, test.Record.Version);
        context.Set(LastSpec, SpecWriter.Write(last.WithThreeMasters()));
        return Progress.Done;
    }

    private static async Task NoteAccountAsync(SelftestScope test, ClusterScope scope)
    {
        var token = scope.CancellationToken;
        var templates = await scope.Cloud.Templates.ListAsync(Visibility.Private, cancellationToken: token);
        List<string> ids = [.. templates.Select(template => $"{template.Id}")];
        await test.ChangeAsync(record => record with { OlderTemplates = ids });

        var quotas = await scope.Cloud.Quotas.ListAsync(token);
        var limits = quotas.Select(quota => $"{quota.Resource} {quota.Limit}");
        await test.AnswerAsync(OpenQuestion.Quotas, Answer.Settled($"{string.Join(", ", limits)}."));
    }

    /// <summary>A spec that names the newest patch is built with the one before.</summary>
    private static async Task ChoosePatchAsync(SelftestScope test, ClusterScope scope)
    {
        var spec = test.Spec;
        var current = KubernetesVersion.Parse(spec.Kubernetes.Version);
        var newer = await PatchesAfterAsync(scope, current);
        var found = string.Join(", ", newer.DefaultIfEmpty("none"));
        var source = spec.Artifacts.Mirror.Length > 0 ? ", on the spec's mirror" : "";
        await test.AnswerAsync(OpenQuestion.Patches, Answer.Settled($"After {current}{source}: {found}."));
        if (newer is [var next, ..])
        {
            await test.ChangeAsync(record => record with { Version = next });
            return;
        }

        var around = await PatchesAfterAsync(scope, current with { Patch = Math.Max(-1, current.Patch - 2) });
        if (around.Find(patch => KubernetesVersion.Parse(patch) < current) is { } older)
        {
            var earlier = SpecWriter.Write(spec.At(older));
            await test.ChangeAsync(record => record with { Spec = earlier, Version = $"{current}" });
            return;
        }

        var reason = $"No other patch of Kubernetes {current} was found. --to names a version.";
        await test.ChangeAsync(record => record.Without(Stages.Upgrade, reason));
    }

    private static async Task<List<string>> PatchesAfterAsync(ClusterScope scope, KubernetesVersion version)
    {
        var (source, now) = (scope.Service<IArtifactSource>(), scope.Clock.GetUtcNow());
        var releases = await PatchReleases.FindAsync(source, scope.Plan.Spec, version, now, scope.CancellationToken);
        return releases.ConvertAll(release => release.Version);
    }
}

/// <summary>The checks of <c>doctor</c> that fail for a plan, each with its remedy.</summary>
internal interface IAccountProblems
{
    Task<IReadOnlyList<string>> FindAsync(ClusterScope scope);
}
