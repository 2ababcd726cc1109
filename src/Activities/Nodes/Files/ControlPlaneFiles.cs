using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Files;

internal static class ControlPlaneFiles
{
    public const string Authentication = "/etc/kubernetes/authentication.yaml";
    public const string Encryption = "/etc/kubernetes/encryption.yaml";
    public const string AuditPolicy = "/etc/kubernetes/audit-policy.yaml";
    public const string Admission = "/etc/kubernetes/admission.yaml";

    public static IEnumerable<NodeFile> Render(NodeContext context) =>
    [
        TextFile.Readable(Authentication, AuthenticationConfiguration + SignIn(context.Spec.Access.Oidc)),
        TextFile.Secret(Encryption, EncryptionConfiguration(context.EncryptionKeys!)),
        TextFile.Readable(AuditPolicy, AuditPolicyDocument),
        TextFile.Readable(Admission, AdmissionConfiguration(context.Spec.Kubernetes.PodSecurity)),
    ];

    public static IReadOnlyList<EncryptionKey> KeysIn(byte[] encryption) =>
        [.. Regex.Matches(Encoding.UTF8.GetString(encryption), @"name: (key[0-9]{1,6})\s+secret: ([A-Za-z0-9+/]{43}=)")
            .Select(key => new EncryptionKey(key.Groups[1].Value, key.Groups[2].Value))];

    private const string AuthenticationConfiguration =
        """
        apiVersion: apiserver.config.k8s.io/v1
        kind: AuthenticationConfiguration
        anonymous:
          enabled: true
          conditions:
          - path: /livez
          - path: /readyz
          - path: /healthz

        """;

    /// <summary>The prefixes separate the provider's users and groups from those of Kubernetes.</summary>
    private static string SignIn(OidcSpec oidc) => oidc.Issuer.Length == 0 ? "" :
        $"""
        jwt:
        - issuer:
            url: {YamlText.SingleQuoted(oidc.Issuer)}{Authority(oidc.CertificateAuthority)}
            audiences:
            - {YamlText.SingleQuoted(oidc.ClientId)}
          claimMappings:
            username:
              claim: {YamlText.SingleQuoted(oidc.UsernameClaim)}
              prefix: 'oidc:'
            groups:
              claim: {YamlText.SingleQuoted(oidc.GroupsClaim)}
              prefix: 'oidc:'

        """;

    private static string Authority(string pem)
    {
        if (pem.Length == 0)
            return "";
        // Existing clusters have JSON's escapes here. YAML reads all of them but surrogate pairs.
        var quoted = pem.Any(char.IsSurrogate) ? YamlText.DoubleQuoted(pem) : JsonSerializer.Serialize(pem);
        return $"\n    certificateAuthority: {quoted}";
    }

    private static string Entry(EncryptionKey key) =>
        $"      - name: {YamlText.Scalar(key.Name)}\n        secret: {YamlText.Scalar(key.Secret)}";

    public static string EncryptionConfiguration(IReadOnlyList<EncryptionKey> keys) =>
        $$"""
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources:
        - resources:
          - secrets
          providers:
          - secretbox:
              keys:
        {{string.Join('\n', keys.Select(Entry))}}
          - identity: {}

        """;

    private const string AuditPolicyDocument =
        """
        apiVersion: audit.k8s.io/v1
        kind: Policy
        omitStages:
        - RequestReceived
        rules:
        # First, for nodes' reads are left out below.
        - level: Metadata
          resources:
          - group: ""
            resources:
            - secrets
        - level: None
          nonResourceURLs:
          - /livez*
          - /readyz*
          - /healthz*
          - /version
        - level: None
          users:
          - system:kube-proxy
          verbs:
          - watch
        - level: None
          userGroups:
          - system:nodes
          verbs:
          - get
          - list
          - watch
        - level: Metadata
          resources:
          - group: ""
            resources:
            - configmaps
            - serviceaccounts/token
          - group: authentication.k8s.io
            resources:
            - tokenreviews
        - level: Request
          verbs:
          - create
          - update
          - patch
          - delete
          resources:
          - group: rbac.authorization.k8s.io
          - group: ""
            resources:
            - pods/exec
            - pods/attach
            - pods/portforward
        - level: Metadata

        """;

    private static string AdmissionConfiguration(PodSecuritySpec security) =>
        $"""
        apiVersion: apiserver.config.k8s.io/v1
        kind: AdmissionConfiguration
        plugins:
        - name: PodSecurity
          configuration:
            apiVersion: pod-security.admission.config.k8s.io/v1
            kind: PodSecurityConfiguration
            defaults:
              enforce: {YamlText.Scalar(security.Level)}
              enforce-version: latest
              audit: restricted
              audit-version: latest
              warn: restricted
              warn-version: latest
            exemptions:
              usernames: []
              runtimeClasses: []
              namespaces:
        {string.Join('\n', security.AllExempt().Select(name => $"      - {YamlText.Scalar(name)}"))}

        """;
}
