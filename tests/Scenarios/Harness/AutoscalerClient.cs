using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Masterplan.Activities.Certificates.Keys;

namespace Masterplan.Rehearsals.Harness;

/// <summary>Asks as cluster-autoscaler does, with what its pod has.</summary>
internal sealed class AutoscalerClient(Stage stage, string address, string authority, IssuedCertificate certificate) : IDisposable
{
    private const string Service = "clusterautoscaler.cloudprovider.v1.externalgrpc.CloudProvider";

    private readonly GrpcChannel channel = GrpcChannel.ForAddress($"https://{address}", new()
    {
        HttpHandler = new SocketsHttpHandler
        {
            SslOptions = new()
            {
                ClientCertificates = [X509Certificate2.CreateFromPem(certificate.Certificate, certificate.PrivateKey)],
                RemoteCertificateValidationCallback = (_, presented, _, errors) =>
                    !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch) && CertificateTrust.IsOf(X509Certificate2.CreateFromPem(authority), presented!),
            },
        },
        DisposeHttpClient = true,
    });

    public static async Task<AutoscalerClient> ConnectAsync(Stage stage, IssuedCertificate? certificate = null)
    {
        var secret = await ReadAsync(stage, "secret");
        var address = (await ReadAsync(stage, "configmap"))["cloud-config"]!.ToString().Split('"')[1];
        return new(stage, address, Text("ca.crt"), certificate ?? new(Text("tls.crt"), Text("tls.key")));

        string Text(string name) => Encoding.UTF8.GetString(Convert.FromBase64String(secret[name]!.ToString()));
    }

    public async Task<T> AskAsync<T>(string method, IMessage request)
        where T : class, IMessage<T>, new()
    {
        var asked = new Method<IMessage, T>(
            MethodType.Unary,
            Service,
            method,
            Marshallers.Create<IMessage>(message => message.ToByteArray(), _ => throw new NotSupportedException()),
            Marshallers.Create(message => message.ToByteArray(), new MessageParser<T>(() => new()).ParseFrom));
        using var limit = new CancellationTokenSource(ProgramUnderTest.Guard);
        return await stage.OverSocketAsync(() => channel.CreateCallInvoker().AsyncUnaryCall(asked, null, new CallOptions(cancellationToken: limit.Token), request).ResponseAsync);
    }

    public void Dispose() => channel.Dispose();

    private static async Task<JsonNode> ReadAsync(Stage stage, string kind) =>
        JsonNode.Parse((await stage.KubectlAsync("get", kind, "cluster-autoscaler", "--namespace", "kube-system", "-o", "json")).ShouldSucceed().Output)!["data"]!;
}
