using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Store;
using Masterplan.Server.Composition;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Operations.Access;

public sealed class AuditLogTests : IAsyncDisposable
{
    private readonly TemporaryFolder folder = new();
    private readonly ServiceProvider services;

    public AuditLogTests()
    {
        services = new ServiceCollection().AddStores(new DataFolder(folder.Path), StoreSettings.Embedded).BuildServiceProvider();
        Store.Open();
    }

    private AuditLog Log => services.GetRequiredService<AuditLog>();

    private ISharedStore Store => services.GetRequiredService<ISharedStore>();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Actions_are_read_once_newest_first_and_those_without_an_outcome_say_so()
    {
        var intent = await Log.BeginAsync(Entry("cluster-bootstrap", "one"));
        await Log.AddAsync(Entry("cluster-bootstrap", "one"), intent);
        await Log.AddAsync(Entry("cluster-upgrade", "two"));
        await Log.BeginAsync(Entry("cluster-teardown", "one"));
        var entries = await Log.ReadAsync(null, 0, 10, Token);
        entries.Select(entry => (entry.What, entry.Outcome)).ShouldBe([("cluster-teardown", "no outcome was recorded"), ("cluster-upgrade", "done"), ("cluster-bootstrap", "done")]);
        (await Log.ReadAsync("one", 1, 10, Token)).Single().What.ShouldBe("cluster-bootstrap");
    }

    [Fact]
    public async Task Lines_of_many_writers_form_one_chain()
    {
        await Task.WhenAll(Enumerable.Range(0, 8).Select(writer => Task.Run(
            async () =>
            {
                for (var i = 0; i < 25; i++)
                    await Log.AddAsync(Entry($"step {i}", $"cluster-{writer}"));
            },
            Token)));
        var check = await Log.CheckAsync(Token);
        (check.Lines, check.Fault).ShouldBe((200, null));
        (await Log.ReadAsync("cluster-3", 0, 1_000, Token)).Select(entry => entry.What).ShouldBe(Enumerable.Range(0, 25).Reverse().Select(i => $"step {i}"));
    }

    [Fact]
    public async Task Lines_that_are_added_during_a_check_are_no_fault()
    {
        await Log.AddAsync(Entry("first", "one"));
        await Log.CheckAsync(Token);
        var writing = Task.Run(
            async () =>
            {
                for (var i = 0; i < 300; i++)
                    await Log.AddAsync(Entry($"step {i}", "one"));
            },
            Token);
        while (!writing.IsCompleted)
            (await Log.CheckAsync(Token)).Fault.ShouldBeNull();
        await writing;
    }

    [Theory]
    [InlineData("UPDATE Audit SET Cluster='one' WHERE Id=2", 1, "Line 2 was changed")]
    [InlineData("UPDATE Audit SET Json=replace(Json, 'two', 'one') WHERE Id=2", 1, "Line 2 was changed")]
    [InlineData("DELETE FROM Audit WHERE Id=2", 1, "Line 2 was removed")]
    [InlineData("DELETE FROM Audit WHERE Id=3", 2, "Lines after line 2 were removed")]
    [InlineData("DELETE FROM Audit", 0, "Lines after line 0 were removed")]
    public async Task A_changed_or_removed_line_is_found(string change, int whole, string fault)
    {
        foreach (var cluster in new[] { "one", "two", "three" })
            await Log.AddAsync(Entry("cluster-bootstrap", cluster));
        (await Log.CheckAsync(Token)).Fault.ShouldBeNull();
        await Store.WriteAsync(session => session.Execute(change));
        var check = await Log.CheckAsync(Token);
        check.Lines.ShouldBe(whole);
        check.Fault.ShouldNotBeNull().ShouldContain(fault);
    }

    public async ValueTask DisposeAsync()
    {
        await services.DisposeAsync();
        folder.Dispose();
    }

    private static AuditEntry Entry(string what, string cluster) => new() { At = DateTimeOffset.UnixEpoch, Who = "ada", What = what, Cluster = cluster, Outcome = "done" };
}
