using System.Text.Json;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Operations;
using Masterplan.Lab.Linux;
using Masterplan.Rehearsal;
using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Machines;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Lab;

/// <summary>
/// The simulated Exoscale API with real Linux nodes behind its instances, and the program that works on it as on the real one.
/// </summary>
public sealed class LabCloud : IAsyncDisposable
{
    /// <summary>The version that clusters here can be upgraded to.</summary>
    public const string NextVersion = "v1.37.1";

    /// <summary>The zone in which its clusters' maintenance windows are told.</summary>
    public const string TimeZone = "Europe/Zurich";

    /// <summary>Operations of the cloud are this much faster than real ones; the nodes are as fast as they are.</summary>
    public const double Speed = 60;

    private static readonly JsonSerializerOptions SpecFormat = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    private readonly string folder;
    private readonly bool isReal;
    private readonly LinuxMachines machines;
    private readonly Mirror mirror;
    private readonly RunningRehearsal api;
    private readonly HashSet<string> _templates = [];

    private LabCloud(BaseImage image, bool isReal, LinuxMachines machines, Mirror mirror, RunningRehearsal api, string folder) =>
        (Image, this.isReal, this.machines, this.mirror, this.api, this.folder) = (image, isReal, machines, mirror, api, folder);

    internal BaseImage Image { get; }

    /// <summary>Where the lab keeps its own files.</summary>
    public string Folder => folder;

    /// <summary>A public key that nodes made from now on let in as user core; none when unset.</summary>
    public string AuthorizedKey
    {
        set => machines.AuthorizedKey = value;
    }

    /// <summary>Starts the cloud.</summary>
    /// <param name="plan">A cluster like the ones that it shall take.</param>
    /// <param name="artifacts">A folder with the real programs and images that nodes run; stand-ins when unset.</param>
    internal static async Task<LabCloud> StartAsync(ClusterPlan plan, Artifacts? artifacts = null)
    {
        // Among the lab's own files, which the next lab clears away if this one is killed.
        const UnixFileMode ownerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        var folder = Directory.CreateDirectory(Path.Combine(LabFolder.Create().Path, "cloud"), ownerOnly).FullName;
        var image = await BaseImage.GetAsync();
        var software = artifacts is null
            ? StandIns.Provide(
                folder, image, plan.Spec, KubernetesVersion.Parse(plan.Spec.Kubernetes.Version), KubernetesVersion.Parse(NextVersion))
            : await artifacts.ProvideAsync(plan);
        var machines = await LinuxMachines.OpenAsync(image, software);
        var mirror = await Mirror.StartAsync(software.Downloads);
        var api = await RunningRehearsal.StartAsync(
            new()
            {
                DataFolder = Path.Combine(folder, "cloud"),
                Speed = Speed,
                ChecksHealthInRealTime = software.Real is not null,
                Addresses = new(Switch.Block, Switch.Network),
            },
            new Module(machines),
            CancellationToken.None);
        return new(image, software.Real is not null, machines, mirror, api, folder);
    }

    /// <summary>What runs the program needs in its environment to work on this cloud.</summary>
    public IReadOnlyDictionary<string, string> Environment => new Dictionary<string, string>
    {
        ["EXOSCALE_API_KEY"] = api.Description.ApiKey,
        ["EXOSCALE_API_SECRET"] = api.Description.ApiSecret,
        ["EXOSCALE_API_ENDPOINT"] = api.Description.Endpoint,
        ["MASTERPLAN_KEYS"] = Path.Combine(folder, "keys"),
        ["MASTERPLAN_DATA"] = Path.Combine(folder, "data"),
        [OldestKubernetes.Setting] = System.Environment.GetEnvironmentVariable(OldestKubernetes.Setting) ?? "",
    };

    /// <summary>The program.</summary>
    public static string Program =>
        System.Environment.GetEnvironmentVariable("MASTERPLAN_PROGRAM") is { Length: > 0 } named
            ? named
            : Path.Combine(AppContext.BaseDirectory, "masterplan");

    /// <summary>A client of its API.</summary>
    internal ExoscaleApi OpenApi() =>
        new(new ExoscaleOptions
        {
            Zone = "ch-gva-2",
            Endpoint = new(api.Description.Endpoint),
            ApiKey = api.Description.ApiKey,
            ApiSecret = api.Description.ApiSecret,
        });

    /// <summary>How many calls that change something the API has had, apart from those that mark a generation of the records.</summary>
    public async Task<long> MutationsAsync()
    {
        using var http = new HttpClient { BaseAddress = api.Description.BaseAddress };
        var mutations = (await http.GetFromJsonAsync<Mutations>("rehearsal/mutations"))!;
        return mutations.Count - mutations.ByKind.GetValueOrDefault(ResourceKinds.AntiAffinityGroup);
    }

    internal IReadOnlyList<LinuxNode> Nodes => machines.Nodes;

    /// <summary>A spec with what only this cloud can say, as a file.</summary>
    internal async Task<string> SpecAsync(ClusterSpec spec)
    {
        var path = Path.Combine(folder, "spec.yaml");
        var here = Commands.LabSpec.Of(spec, isReal, new() { Mirror = Mirror.Address, Checksums = mirror.Checksums }) with
        {
            Maintenance = spec.Maintenance with { TimeZone = TimeZone },
        };
        await File.WriteAllTextAsync(path, JsonSerializer.Serialize(here, SpecFormat));
        using var client = OpenApi();
        var plan = new ClusterPlan(here);
        // A spec can tell the checksum of one image only, and upstream's checksums are out of reach.
        foreach (var (name, url) in plan.Templates.Where(template => template.Url != plan.ImageUrl && _templates.Add(template.Name)))
        {
            var operation = await client.Templates.RegisterAsync(new(name, url, here.OperatingSystem.ImageMd5)
            {
                BootMode = "uefi",
                Description = Activities.Cloud.Ownership.OfTemplates,
                DefaultUser = "core",
                Version = here.OperatingSystem.Version,
            });
            await new OperationWaiter(client.Operations, TimeProvider.System, Speed).WaitAsync(operation, $"Registering template '{name}'");
        }

        return path;
    }

    /// <summary>Also stores the key of its account for the cluster.</summary>
    internal async Task<LabBastion> StartBastionAsync(string cluster)
    {
        var bastion = new LabBastion(Image, folder);
        await bastion.StartAsync();
        var key = Path.Combine(folder, "bastion.key");
        await File.WriteAllTextAsync(key, bastion.Login.PrivateKey);
        const string Store = "\"$0\" secrets set \"$1\" \"$2\" < \"$3\"";
        await Tool.OutputAsync("sh", Environment, "-c", Store, Program, cluster, LabBastion.Secret, key);
        return bastion;
    }

    internal LinuxNode Node(string name) => machines.Node(name);

    /// <summary>Starts a program on this cloud, in a group of the lab: it is ended with a lab that was killed.</summary>
    internal System.Diagnostics.Process StartProcess(IEnumerable<string> argv, bool pipes = true) =>
        Cgroup.Start(Switch.Name, "program", argv, Environment, pipes);

    public async ValueTask DisposeAsync()
    {
        await api.DisposeAsync();
        await mirror.DisposeAsync();
        await machines.DisposeAsync();
    }

    private sealed class Module(LinuxMachines machines) : IRehearsalModule
    {
        public void AddServices(IServiceCollection services) =>
            services.AddSingleton<IMachines>(machines).AddSingleton<IFirewall>(machines);

        public void MapRoutes(IEndpointRouteBuilder routes)
        {
        }
    }
}
