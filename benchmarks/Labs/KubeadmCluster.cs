using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Bench.Labs;

/// <summary>
/// Builds the nodes of a lab with kubeadm, from the same images, kubelet and flanneld. Workers join beside the masters.
/// Masters join one at a time, because etcd admits one learner. All use the first master's address, so no health check delays them.
/// </summary>
internal sealed class KubeadmCluster(LabProgram lab, ClusterSpec spec, string endpoint)
{
    public const string Name = "bench";

    private const string Token = "abcdef.0123456789abcdef";
    private const string First = $"{Name}-master-1";

    private static readonly string CertificateKey = new('a', 64);
    private static readonly string[] Masters = [$"{Name}-master-2", $"{Name}-master-3"];
    private static readonly string[] Workers = [$"{Name}-worker-1", $"{Name}-worker-2", $"{Name}-worker-3"];

    /// <summary>Leaves each node with containerd, its images, the programs and the file that makes it Ready.</summary>
    private string Wipe => $$"""
        systemctl stop kubelet flanneld
        systemctl kill --signal KILL infra-etcd 2>/dev/null || true
        systemctl stop infra-etcd 2>/dev/null || true
        ctr -n k8s.io containers list -q 'labels."io.cri-containerd.kind"==sandbox' 2>/dev/null | xargs -r crictl stopp
        rm -rf /etc/kubernetes /var/lib/etcd /var/lib/kubelet/* /run/flannel
        ip link delete flannel.1
        nft delete table ip kube-proxy || true
        curl -fsS -o /opt/bin/kubeadm {{spec.Artifacts.Mirror}}/dl.k8s.io/{{spec.Kubernetes.Version}}/bin/linux/amd64/kubeadm
        chmod +x /opt/bin/kubeadm
        echo '{"Network": "{{spec.Network.PodCidr}}", "Backend": {"Type": "vxlan"} }' >/root/network.json
        cat >/etc/systemd/system/kubelet.service <<'END'
        [Service]
        ExecStart=/opt/bin/kubelet --config=/var/lib/kubelet/config.yaml --kubeconfig=/etc/kubernetes/kubelet.conf \
          --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf
        Restart=always
        RestartSec=1
        END
        systemctl daemon-reload
        """;

    private string Init => $$"""
        cat >/root/init.yaml <<'END'
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: InitConfiguration
        bootstrapTokens: [{token: {{Token}} }]
        certificateKey: {{CertificateKey}}
        nodeRegistration: {imagePullPolicy: Never}
        ---
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: ClusterConfiguration
        kubernetesVersion: {{spec.Kubernetes.Version}}
        controlPlaneEndpoint: {{endpoint}}
        networking: {podSubnet: {{spec.Network.PodCidr}} }
        dns: {disabled: true}
        etcd: {local: {imageRepository: gcr.io/etcd-development, imageTag: {{spec.Etcd.Version}} } }
        ---
        apiVersion: kubeproxy.config.k8s.io/v1alpha1
        kind: KubeProxyConfiguration
        mode: nftables
        conntrack: {maxPerCore: 0, min: 0}
        END
        /opt/bin/kubeadm init --config /root/init.yaml --upload-certs --skip-phases preflight >/root/kubeadm.log
        cat /etc/kubernetes/admin.conf
        """;

    public static async Task<KubeadmCluster> PrepareAsync(LabProgram lab)
    {
        var spec = ClusterSpecReader.Read(string.Join('\n', (await lab.RunAsync("run", Name, "spec", Name)).Lines), Name);
        var (address, _) = await lab.RunAsync("kubectl", Name, "get", "node", First, "-o", "jsonpath={.status.addresses[0].address}");
        var cluster = new KubeadmCluster(lab, spec, $"{address[0]}:6443");
        await Task.WhenAll(Masters.Concat(Workers).Append(First).Select(node => cluster.RunAsync(node, cluster.Wipe)));
        return cluster;
    }

    public async Task BuildAsync()
    {
        var kubeconfig = await RunAsync(First, Init);
        await Task.WhenAll([RunAsync(First, Flannel(kubeconfig)), JoinMastersAsync(), .. Workers.Select(node => JoinAsync(node, ""))]);

        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, kubeconfig);
        await lab.RunAsync(
            ["kubectl", Name, $"--kubeconfig={file}", "wait", "--for=condition=Ready", "--timeout=5m", "node", First, .. Masters, .. Workers]);
        File.Delete(file);

        async Task JoinMastersAsync()
        {
            foreach (var master in Masters)
                await JoinAsync(master, $"--control-plane --certificate-key {CertificateKey}");
        }

        Task JoinAsync(string node, string options) => RunAsync(node, $"""
            /opt/bin/kubeadm join {endpoint} --token {Token} --discovery-token-unsafe-skip-ca-verification \
              --skip-phases preflight {options} >/root/kubeadm.log 2>&1 || (tail /root/kubeadm.log; exit 1)
            {Flannel(kubeconfig)}
            """);
    }

    /// <summary>As a unit, because the lab has flannel's program but not its image.</summary>
    private static string Flannel(string kubeconfig) => $"""
        cat >/root/flannel.conf <<'END'
        {kubeconfig}
        END
        systemd-run --quiet -p Restart=always -p RestartSec=1 -E NODE_NAME="$(uname -n)" /opt/bin/flanneld --ip-masq \
          --kube-subnet-mgr --kubeconfig-file=/root/flannel.conf --net-config-path=/root/network.json
        """;

    private async Task<string> RunAsync(string node, string script) =>
        string.Join('\n', (await lab.RunAsync("ssh", node, "timeout", "300", "bash", "-ec", script)).Lines);
}
