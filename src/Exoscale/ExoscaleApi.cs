using Masterplan.Exoscale.AntiAffinityGroups;
using Masterplan.Exoscale.BlockStorage;
using Masterplan.Exoscale.ElasticIps;
using Masterplan.Exoscale.Http;
using Masterplan.Exoscale.Iam;
using Masterplan.Exoscale.Instances;
using Masterplan.Exoscale.InstanceTypes;
using Masterplan.Exoscale.Operations;
using Masterplan.Exoscale.PrivateNetworks;
using Masterplan.Exoscale.Quotas;
using Masterplan.Exoscale.SecurityGroups;
using Masterplan.Exoscale.SshKeys;
using Masterplan.Exoscale.Templates;
using Masterplan.Exoscale.Zones;

namespace Masterplan.Exoscale;

/// <summary>Create one client per zone and key, and keep it: it holds the connection pool. It is safe for concurrent use.</summary>
internal sealed class ExoscaleApi : IExoscaleApi, IDisposable
{
    private readonly ExoscaleRequests _requests;

    public ExoscaleApi(ExoscaleOptions options, TimeProvider? clock = null, HttpMessageHandler? connection = null) =>
        _requests = new(options.Validate(), clock ?? TimeProvider.System, connection ?? Connection(options));

    private ExoscaleApi(ExoscaleRequests requests) => _requests = requests;

    public ZoneApi Zones => new ZoneApi(_requests);

    public IInstanceTypeApi InstanceTypes => new InstanceTypeApi(_requests);

    public TemplateApi Templates => new TemplateApi(_requests);

    public SshKeyApi SshKeys => new SshKeyApi(_requests);

    public ISecurityGroupApi SecurityGroups => new SecurityGroupApi(_requests);

    public AntiAffinityGroupApi AntiAffinityGroups => new AntiAffinityGroupApi(_requests);

    public IInstanceApi Instances => new InstanceApi(_requests);

    public ElasticIpApi ElasticIps => new ElasticIpApi(_requests);

    public PrivateNetworkApi PrivateNetworks => new PrivateNetworkApi(_requests);

    public BlockStorageApi BlockStorage => new BlockStorageApi(_requests);

    public IamApi Iam => new IamApi(_requests);

    public IOperationApi Operations => new OperationApi(_requests);

    public QuotaApi Quotas => new QuotaApi(_requests);

    /// <summary>Connections are renewed every five minutes, so that DNS changes take effect.</summary>
    public static HttpMessageHandler Connection(ExoscaleOptions options) => new SocketsHttpHandler
    {
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        MaxConnectionsPerServer = options.MaxConcurrency,
        ConnectTimeout = options.AttemptTimeout,
        AllowAutoRedirect = false,
        UseCookies = false,
    };

    public IExoscaleApi ReadOnly(Func<string, Exception> refusal) => new ExoscaleApi(new ExoscaleRequests(_requests, refusal));

    public void Dispose() => _requests.Dispose();
}

/// <summary>A call that changes something returns an <see cref="Operation"/> at once; <see cref="OperationWaiter"/> waits for its end. For
/// a create, its reference is the new resource's id. Deletes and detaches succeed if the resource no longer exists. <c>GetAsync</c> fails
/// if it does not exist, <c>FindAsync</c> returns null. Reads and deletes are retried after transient faults, other calls are not. Errors
/// are <see cref="ExoscaleException"/>.</summary>
internal interface IExoscaleApi
{
    ZoneApi Zones { get; }

    IInstanceTypeApi InstanceTypes { get; }

    TemplateApi Templates { get; }

    SshKeyApi SshKeys { get; }

    ISecurityGroupApi SecurityGroups { get; }

    AntiAffinityGroupApi AntiAffinityGroups { get; }

    IInstanceApi Instances { get; }

    ElasticIpApi ElasticIps { get; }

    PrivateNetworkApi PrivateNetworks { get; }

    BlockStorageApi BlockStorage { get; }

    IamApi Iam { get; }

    IOperationApi Operations { get; }

    QuotaApi Quotas { get; }

    /// <summary>A client that sends no change. It throws the refusal, which gets the method and the path.</summary>
    IExoscaleApi ReadOnly(Func<string, Exception> refusal);
}

internal sealed record ResourceRef(Guid Id);

internal enum Visibility
{
    Unknown,
    Private,
    Public,
}
