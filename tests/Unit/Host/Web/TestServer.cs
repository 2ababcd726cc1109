using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal;
using Masterplan.Rehearsal.Nodes.Client;
using Masterplan.Runtime.Execution;
using Masterplan.Server.Composition;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Identity;
using Microsoft.AspNetCore.Routing;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Masterplan.Host.Tests.Web;

/// <summary>What <c>serve</c> serves, on a folder and a port of its own, with one user of each role.</summary>
internal sealed class TestServer : IAsyncDisposable
{
    public const string Password = "correct horse";

    /// <summary>Ends a test that hangs. No test that passes comes near it, even on a busy machine.</summary>
    public static readonly TimeSpan Guard = TimeSpan.FromMinutes(3);

    private static readonly string Keys = Directory.CreateTempSubdirectory("keys-").FullName;

    /// <summary>It has the shipped workflows, whose publishing takes longer than most tests.</summary>
    private static readonly Lazy<Task<byte[]>> PreparedDatabase = new(PrepareDatabaseAsync);

    /// <summary>One user of each role. Their passwords are hashed with one iteration instead of 210,000, which take 0.2 s.</summary>
    private static readonly IReadOnlyList<UserAccount> Users = [.. Enum.GetValues<AccessRole>().Select(role =>
        new UserAccount(role.ToString(), role, new PasswordHasher<UserAccount>(Options.Create(new PasswordHasherOptions { IterationCount = 1 })).HashPassword(null!, Password), Accounts.RandomText()))];
    private readonly TemporaryFolder folder;
    private readonly MasterplanHost host;
    private readonly RunningRehearsal? rehearsal;

    private TestServer(TemporaryFolder folder, MasterplanHost host, RunningRehearsal? rehearsal) => (this.folder, this.host, this.rehearsal) = (folder, host, rehearsal);

    public Uri Address => host.Address;

    public HttpClient Client { get; private set; } = null!;

    public Accounts Accounts => Services.GetRequiredService<Accounts>();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public IServiceProvider Services => host.Services;

    /// <summary>Where the rehearsal takes orders.</summary>
    public Uri Rehearsal => new(rehearsal!.Description.Endpoint);

    /// <summary>Everything that can be called.</summary>
    public IReadOnlyList<Endpoint> Endpoints => Services.GetRequiredService<EndpointDataSource>().Endpoints;

    public static Task<TestServer> StartAsync() => StartAsync(new TemporaryFolder());

    public static Task<TestServer> StartAsync(Action<IServiceCollection> replace) => StartAsync(null, new TemporaryFolder(), replace);

    /// <summary>A server with a rehearsal to work on, and the workflows that come with the program.</summary>
    /// <param name="speed">Simulated seconds a second.</param>
    /// <param name="replace">Replaces services of the host.</param>
    public static async Task<TestServer> StartWithCloudAsync(double speed = 600, Action<IServiceCollection>? replace = null)
    {
        var folder = new TemporaryFolder();
        await File.WriteAllBytesAsync(new DataFolder(folder.Path).Database, await PreparedDatabase.Value, Token);
        return await StartAsync(await RunningRehearsal.StartAsync(new RehearsalOptions { DataFolder = folder.Path, Speed = speed }, new SimulatedNodesModule(), Token), folder, replace);
    }

    /// <summary>A server on what lies in a folder, which is gone with it.</summary>
    public static Task<TestServer> StartAsync(TemporaryFolder folder) => StartAsync(null, folder);

    /// <summary>A server on a PostgreSQL database.</summary>
    public static async Task<TestServer> StartSharedAsync(string postgres)
    {
        var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "appsettings.json"), JsonSerializer.Serialize(new { Postgres = postgres }), Token);
        return await StartAsync(null, folder);
    }

    private static async Task<byte[]> PrepareDatabaseAsync()
    {
        await using var server = await StartAsync();
        await server.Services.GetRequiredService<ShippedWorkflows>().ProvideAsync(CancellationToken.None);

        var copy = Path.Combine(server.folder.Path, "copy.db");
        var databases = server.Services.GetRequiredService<IDbContextFactory<ClusterDatabase>>();
        await using var database = await databases.CreateDbContextAsync();
        await database.Database.ExecuteSqlAsync($"VACUUM INTO {copy}");
        return await File.ReadAllBytesAsync(copy);
    }

    private static async Task<TestServer> StartAsync(RunningRehearsal? rehearsal, TemporaryFolder folder, Action<IServiceCollection>? replace = null)
    {
        Environment.SetEnvironmentVariable("MASTERPLAN_KEYS", Keys);
        Environment.SetEnvironmentVariable("MASTERPLAN_ALLOW_PRIVATE_ADDRESSES", "true");
        var data = new DataFolder(folder.Path);
        var cloud = rehearsal?.Description is { } found ? new CloudLink(true, Task.FromResult(found.AsCloud())) : null;
        var setup = new HostSetup(data, HostRole.Serves, "http://127.0.0.1:0") { Cloud = cloud, FiresSchedules = false };
        var server = new TestServer(folder, await MasterplanHost.CreateAsync(setup, replace, Token), rehearsal);
        await server.Services.GetRequiredService<AccessStore>().ChangeAsync(list => list with { Users = Users });
        await server.host.StartAsync(Token);

        // By default, a client that expects 100 Continue sends its body after a second. A refusal that comes later breaks the pipe.
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, Expect100ContinueTimeout = Guard };
        server.Client = new HttpClient(handler) { BaseAddress = server.Address };
        return server;
    }

    /// <summary>A bearer token of the user that has this role.</summary>
    public async Task<string> TokenAsync(AccessRole role)
    {
        var answer = await Client.PostAsJsonAsync("/elsa/api/identity/login", new { username = role.ToString(), password = Password }, Token);
        return (string)JsonNode.Parse(await answer.Content.ReadAsStringAsync(Token))!["accessToken"]!;
    }

    public async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, string? body = null, string? token = null, string scheme = "Bearer", string type = "application/json")
    {
        using var request = new HttpRequestMessage(method, path);
        if (body is not null)
            request.Content = new StringContent(body, Encoding.UTF8, type);
        if (token is not null)
            request.Headers.Authorization = new AuthenticationHeaderValue(scheme, token);
        return await Client.SendAsync(request, Token);
    }

    /// <summary>Has the rehearsal inject these faults from now on, and no others.</summary>
    public void Inject(params string[] faults)
    {
        using var http = new HttpClient { BaseAddress = Rehearsal };
        using var request = new HttpRequestMessage(HttpMethod.Post, "/rehearsal/faults");
        request.Content = new StringContent(JsonSerializer.Serialize(new { names = faults }), Encoding.UTF8, "application/json");
        using var answer = http.Send(request);
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Injects the faults when a step has completed. The run waits meanwhile, so it cannot get ahead of them.</summary>
    public IDisposable InjectAfter(string step, params string[] faults) => Services.GetRequiredService<IRunEvents>().Subscribe(happened =>
    {
        if (happened.ActivityId == step && happened.EventName == "Completed")
            Inject(faults);
        return false;
    });

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await host.DisposeAsync();
        if (rehearsal is not null)
            await rehearsal.DisposeAsync();
        folder.Dispose();
    }
}
