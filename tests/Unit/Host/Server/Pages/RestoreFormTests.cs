using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Pages;

public sealed class RestoreFormTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_safety_copy_of_a_restore_is_offered_but_never_preselected()
    {
        await using var server = await TestServer.StartAsync();
        await server.Services.GetRequiredService<ClusterRegistry>().AcceptAsync("demo", "", Token);
        var good = await TakeAsync(server, "good", isBeforeRestore: false);
        var safety = await TakeAsync(server, "safe", isBeforeRestore: true);

        var restore = Operation.Of<RestoreOperation>();
        var field = (await restore.FieldsAsync(new(server.Services, RunInput.Of("demo"), Token))).ShouldHaveSingleItem();
        field.Value.ShouldBe(good);
        field.Labels[safety].ShouldEndWith("UTC, Kubernetes v1.36.8, before a restore)");
    }

    private static async Task<string> TakeAsync(TestServer server, string run, bool isBeforeRestore)
    {
        var backups = server.Services.GetRequiredService<EtcdBackups>();
        var id = await backups.BeginAsync("demo", run, "v1.36.8", isBeforeRestore, Token);
        await backups.CompleteAsync("demo", id, [], Token);
        return id;
    }
}
