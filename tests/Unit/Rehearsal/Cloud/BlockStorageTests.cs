using System.Net;
using Masterplan.Exoscale;
using Masterplan.Exoscale.BlockStorage;
using Masterplan.Exoscale.Iam;

namespace Masterplan.Rehearsal.Tests.Cloud;

public sealed class BlockStorageTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_volume_is_made_attached_detached_and_deleted_in_this_order_only()
    {
        await using var cloud = await TestCloud.StartAsync();
        var instance = await cloud.CreateInstanceAsync();
        var id = await cloud.DoneAsync(cloud.Api.BlockStorage.CreateAsync("demo-1", 10, cancellationToken: Cancellation));
        ((await cloud.Api.BlockStorage.ListAsync(Cancellation)).ShouldHaveSingleItem() with { CreatedAt = null }).ShouldBe(new() { Id = id, Name = "demo-1", Size = 10, State = VolumeState.Detached });

        await cloud.DoneAsync(cloud.Api.BlockStorage.AttachAsync(id, instance, Cancellation));
        ((await cloud.Api.BlockStorage.GetAsync(id, Cancellation)) with { CreatedAt = null }).ShouldBe(new() { Id = id, Name = "demo-1", Size = 10, State = VolumeState.Attached, Instance = new(instance) });
        await RefusedAsync(cloud.Api.BlockStorage.DeleteAsync(id, Cancellation), HttpStatusCode.Conflict);
        await RefusedAsync(cloud.Api.Instances.DeleteAsync(instance, Cancellation), HttpStatusCode.Conflict);

        await cloud.DoneAsync(cloud.Api.BlockStorage.DetachAsync(id, Cancellation));
        cloud.Machines.Calls.TakeLast(2).ShouldBe([$"attach 10 GiB to {cloud.Machines.Machines[instance].Name}", "detach 10 GiB"]);
        await cloud.DoneAsync(cloud.Api.Instances.DeleteAsync(instance, Cancellation));
        await cloud.DoneAsync(cloud.Api.BlockStorage.DeleteAsync(id, Cancellation));
        (await cloud.Api.BlockStorage.ListAsync(Cancellation)).ShouldBeEmpty();
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(10_000, 10_001)]
    public async Task The_size_of_a_volume_has_limits(int limit, int past)
    {
        await using var cloud = await TestCloud.StartAsync();
        var storage = cloud.Api.BlockStorage;

        await cloud.DoneAsync(storage.CreateAsync("demo-1", limit, cancellationToken: Cancellation));

        await RefusedAsync(storage.CreateAsync("demo-2", past, cancellationToken: Cancellation), HttpStatusCode.BadRequest);
    }

    [Fact]
    public async Task An_instance_takes_five_volumes()
    {
        await using var cloud = await TestCloud.StartAsync();
        var (instance, storage) = (await cloud.CreateInstanceAsync(), cloud.Api.BlockStorage);
        var ids = await Task.WhenAll(Enumerable.Range(1, 6)
            .Select(number => cloud.DoneAsync(storage.CreateAsync($"demo-{number}", 1, cancellationToken: Cancellation))));

        await Task.WhenAll(ids[..5].Select(id => cloud.DoneAsync(storage.AttachAsync(id, instance, Cancellation))));

        await RefusedAsync(storage.AttachAsync(ids[5], instance, Cancellation), HttpStatusCode.Conflict);
    }

    [Fact]
    public async Task A_detached_volume_grows_but_never_shrinks()
    {
        await using var cloud = await TestCloud.StartAsync();
        var instance = await cloud.CreateInstanceAsync();
        var id = await cloud.DoneAsync(cloud.Api.BlockStorage.CreateAsync("demo-1", 10, cancellationToken: Cancellation));
        ((await cloud.Api.BlockStorage.ResizeAsync(id, 20, Cancellation)) with { CreatedAt = null }).ShouldBe(new() { Id = id, Name = "demo-1", Size = 20, State = VolumeState.Detached });
        await RefusedAsync(cloud.Api.BlockStorage.ResizeAsync(id, 19, Cancellation), HttpStatusCode.BadRequest);

        await cloud.DoneAsync(cloud.Api.BlockStorage.AttachAsync(id, instance, Cancellation));
        await RefusedAsync(cloud.Api.BlockStorage.ResizeAsync(id, 30, Cancellation), HttpStatusCode.Conflict);
        (await cloud.Api.BlockStorage.GetAsync(id, Cancellation)).Size.ShouldBe(20);
    }

    [Fact]
    public async Task A_snapshot_makes_volumes_of_its_size_or_more_and_keeps_its_own_from_being_deleted()
    {
        await using var cloud = await TestCloud.StartAsync();
        var source = await cloud.DoneAsync(cloud.Api.BlockStorage.CreateAsync("demo-1", 10, cancellationToken: Cancellation));
        var snapshot = await cloud.DoneAsync(cloud.Api.BlockStorage.CreateSnapshotAsync(source, "demo-2", Cancellation));
        ((await cloud.Api.BlockStorage.ListSnapshotsAsync(Cancellation)).ShouldHaveSingleItem() with { CreatedAt = null })
            .ShouldBe(new() { Id = snapshot, Name = "demo-2", BlockStorageVolume = new(source), State = "created" });

        await RefusedAsync(cloud.Api.BlockStorage.CreateAsync("demo-3", 9, snapshot, Cancellation), HttpStatusCode.BadRequest);
        await RefusedAsync(cloud.Api.BlockStorage.CreateAsync("demo-3", 10, source, Cancellation), HttpStatusCode.NotFound);
        var copy = await cloud.DoneAsync(cloud.Api.BlockStorage.CreateAsync("demo-3", 12, snapshot, Cancellation));
        (await cloud.Api.BlockStorage.GetAsync(copy, Cancellation)).Size.ShouldBe(12);
        cloud.Machines.Calls.ShouldBe([$"copy {source} to {snapshot}", $"copy {snapshot} to {copy}"]);

        await RefusedAsync(cloud.Api.BlockStorage.DeleteAsync(source, Cancellation), HttpStatusCode.Conflict);
        await cloud.DoneAsync(cloud.Api.BlockStorage.DeleteSnapshotAsync(snapshot, Cancellation));
        await cloud.DoneAsync(cloud.Api.BlockStorage.DeleteAsync(source, Cancellation));
        (await cloud.Api.BlockStorage.ListSnapshotsAsync(Cancellation)).ShouldBeEmpty();
    }

    [Fact]
    public async Task An_API_key_may_do_what_its_role_names_until_it_is_deleted()
    {
        await using var cloud = await TestCloud.StartAsync();
        var policy = new IamPolicy("deny", new Dictionary<string, IamServicePolicy> { ["compute"] = new("rules", [new("allow", "operation in ['list-block-storage-volumes', 'list-quotas']")]) });
        var role = await cloud.DoneAsync(cloud.Api.Iam.CreateRoleAsync(new("demo-volumes", "Volumes", policy, new Dictionary<string, string> { ["a"] = "b" }), Cancellation));
        var key = await cloud.Api.Iam.CreateKeyAsync("demo-volumes", role, Cancellation);
        (await cloud.Api.Iam.ListKeysAsync(Cancellation)).ShouldBe([new(key.Key, "demo-volumes", role)]);
        using var restricted = cloud.Client(options => options with { ApiKey = key.Key, ApiSecret = key.Secret });

        (await restricted.BlockStorage.ListAsync(Cancellation)).ShouldBeEmpty();
        (await restricted.Quotas.ListAsync(Cancellation)).ShouldNotBeEmpty();
        await RefusedAsync(restricted.BlockStorage.CreateAsync("demo-1", 10, cancellationToken: Cancellation), HttpStatusCode.Forbidden);
        await RefusedAsync(restricted.Iam.ListKeysAsync(Cancellation), HttpStatusCode.Forbidden);
        await RefusedAsync(cloud.Api.Iam.DeleteRoleAsync(role, Cancellation), HttpStatusCode.Conflict);

        await cloud.Api.Iam.DeleteKeyAsync(key.Key, Cancellation);
        await RefusedAsync(restricted.BlockStorage.ListAsync(Cancellation), HttpStatusCode.Forbidden);
        await cloud.DoneAsync(cloud.Api.Iam.DeleteRoleAsync(role, Cancellation));
        (await cloud.Api.Iam.ListRolesAsync(Cancellation)).ShouldBeEmpty();
    }

    private static async Task RefusedAsync(Task call, HttpStatusCode status) => (await call.ShouldThrowAsync<ExoscaleException>()).StatusCode.ShouldBe(status);
}
