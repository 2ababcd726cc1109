using Masterplan.Rehearsals.Harness;
using Masterplan.Tests.Support;

namespace Masterplan.Rehearsals;

public sealed class AccessTests
{
    [Fact]
    public async Task Roles_impersonation_and_tokens_limit_a_person_to_a_namespace()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var kubeconfig = stage.Write((await stage.RunAsync("kubeconfig", "demo")).ShouldSucceed().Output);

        var trial = new AccessTrial(async arguments =>
        {
            var ended = await stage.KubectlAsync(["--kubeconfig", kubeconfig, .. arguments]);
            return ended.Output + ended.Errors;
        });

        (await trial.RunAsync()).ShouldBeEmpty();
    }
}
