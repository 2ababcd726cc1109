using System.Net;
using Masterplan.Rehearsals.Harness;
using Npgsql;

namespace Masterplan.Rehearsals;

public sealed class KeyRingHostsTests(SharedServices services) : IClassFixture<SharedServices>
{
    private const string KeysInUse = "SELECT count(DISTINCT substr(content, 5, 16)) FROM secrets";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Length", "long")]
    public async Task Second_server_completes_the_replacement_in_which_the_first_was_killed()
    {
        await using var stage = Stage.OfProcesses();
        var connection = await services.ConnectAsync(stage);
        using var first = await ServingHost.StartAsync(stage, Stage.Speed, Token);
        using var second = await ServingHost.StartAsync(stage, Stage.Speed, Token);
        var key = await stage.KeyAsync("admin");
        first.Use(key);
        second.Use(key);
        await PostAsync(first, "clusters/demo/secrets/early");
        await PostAsync(second, "clusters/demo/secrets/late");
        await PostAsync(first, "key-ring/rotate");

        await KillHalfwayAsync(first, connection);
        (await SharedServices.ExecuteAsync(connection, KeysInUse)).ShouldBe(2L);
        await PostAsync(second, "clusters/demo/secrets/meanwhile");
        await PostAsync(second, "key-ring/complete");

        (await SharedServices.ExecuteAsync(connection, KeysInUse)).ShouldBe(1L);
        await using var records = stage.Records;
        records.Secrets().Values.Select(json => json.Trim('"')).ShouldBe(["value", "value", "value"]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Server_is_not_ready_while_it_has_only_the_replaced_ring()
    {
        await using var stage = Stage.OfProcesses();
        await services.ConnectAsync(stage);
        using var host = await ServingHost.StartAsync(stage, Stage.Speed, Token);
        host.Use(await stage.KeyAsync("admin"));
        await PostAsync(host, "clusters/demo/secrets/early");
        var old = Directory.GetFiles(stage.Keys, "*.xml");
        await PostAsync(host, "key-ring/rotate");
        await PostAsync(host, "key-ring/complete");
        var added = Directory.GetFiles(stage.Keys, "*.xml").Except(old).Single();

        File.Move(added, $"{added}.away");
        await stage.UntilAsync(async () => await ReadinessAsync(host) == HttpStatusCode.ServiceUnavailable);
        File.Move($"{added}.away", added);
        await stage.UntilAsync(async () => await ReadinessAsync(host) == HttpStatusCode.OK);
    }

    private static async Task<HttpStatusCode> ReadinessAsync(ServingHost host)
    {
        using var answer = await host.Http.GetAsync("health/ready", Token);
        return answer.StatusCode;
    }

    /// <summary>A lock on the last secret holds the replacement there.</summary>
    private static async Task KillHalfwayAsync(ServingHost host, string connection)
    {
        await using var holder = new NpgsqlConnection($"{connection};Pooling=false");
        await holder.OpenAsync(Token);
        await using var hold = new NpgsqlCommand("BEGIN; SELECT 1 FROM secrets WHERE name LIKE '%/late' FOR UPDATE", holder);
        await hold.ExecuteNonQueryAsync(Token);

        var completion = PostAsync(host, "key-ring/complete");
        const string Waiting = "FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query LIKE 'UPDATE Secrets%'";
        await SharedServices.UntilAsync(connection, $"SELECT count(*) > 0 {Waiting}", Token);
        await host.KillAsync();
        await Should.ThrowAsync<HttpRequestException>(completion);

        // PostgreSQL would still execute the dead host's statement.
        await SharedServices.ExecuteAsync(connection, $"SELECT pg_terminate_backend(pid, 60000) {Waiting}");
    }

    private static async Task PostAsync(ServingHost host, string path)
    {
        using var answer = await host.Http.PostAsJsonAsync($"api/{path}", new { value = "value" }, Token);
        answer.StatusCode.ShouldBeOneOf([HttpStatusCode.OK, HttpStatusCode.NoContent], await answer.Content.ReadAsStringAsync(Token));
    }
}
