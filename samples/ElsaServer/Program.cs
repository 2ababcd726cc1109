using Elsa.Extensions;
using Elsa.Persistence.EFCore.Extensions;
using Elsa.Persistence.EFCore.Modules.Management;
using Elsa.Persistence.EFCore.Modules.Runtime;
using Elsa.Workflows.Runtime.Distributed.Extensions;
using Masterplan.Activities.Composition.ElsaServer;
using Masterplan.Rehearsal.Nodes.Client;
using Masterplan.Rehearsal.Processes;

if (args is not [var data, var apiKey])
    throw new ArgumentException("Pass the data folder of a rehearsal, and the API key that the server shall accept.");
var rehearsal = new RehearsalProcess(data, TimeProvider.System).Describe() ?? throw new InvalidOperationException($"There is no rehearsal in '{data}'. Start it with `masterplan rehearsal start`.");
var workflows = $"Data Source={Path.Combine(data, "elsa.db")};Cache=Shared";

var builder = WebApplication.CreateBuilder();
builder.Services.AddElsa(elsa => elsa
    .UseWorkflowManagement(management => management.UseEntityFrameworkCore(store => store.UseSqlite(workflows)))
    .UseWorkflowRuntime(runtime =>
    {
        runtime.UseEntityFrameworkCore(store => store.UseSqlite(workflows));
        // The default runtime takes no lock on an instance, so two events at once would overwrite each other.
        runtime.UseDistributedRuntime();
        runtime.DistributedLockingOptions = options => options.AllowLocalLockProviderInDistributedRuntime = true;
    })
    .UseIdentity(identity => identity.TokenOptions = options => options.SigningKey = $"{Guid.NewGuid()}{Guid.NewGuid()}")
    .UseDefaultAuthentication(authentication => authentication.UseAdminApiKey(apiKey))
    .UseHttp()
    .UseWorkflowsApi()
    .UseMasterplan(rehearsal.AsCloud(), database: Path.Combine(data, "clusters.db"), keys: $"{data}-keys"));
// Only for a rehearsal. The nodes of a real cloud are reached over SSH.
builder.Services.AddRehearsalNodes();

var app = builder.Build();
app.UseAuthentication();
app.UseAuthorization();
app.UseWorkflowsApi();
app.UseWorkflows();
await app.RunAsync();
