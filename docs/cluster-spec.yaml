# A cluster as a person writes it down, with every default. Leave out what you keep.
# `masterplan bootstrap NAME --spec FILE` reads it.

# The cluster's name: lower-case letters, digits and dashes, at most 40 characters. Nodes are called <name>-master-1,
# <name>-worker-1 and so on.
name: ""

# The Exoscale zone that holds all of the cluster.
zone: ch-gva-2

# The nodes that run the control plane and both etcd clusters: 1, 3 or 5.
masters:
  # How many nodes.
  count: 3
  # Exoscale instance type as family.size; a bare size is of the standard family.
  instanceType: standard.medium
  # Root disk in GiB, 10 to 51200.
  diskGib: 50
  # Labels of the Kubernetes nodes.
  labels: {}
  # Taints of the Kubernetes nodes, as in gpu=true:NoSchedule.
  taints: []
  # Whether Exoscale places the nodes on different hosts. It cannot be changed for existing nodes.
  antiAffinity: true
  # Existing private networks of Exoscale, in the cluster's zone, to which the nodes are attached.
  privateNetworks: []
  # Whether the memory that is reserved for the kubelet grows with the instance's size. Otherwise it is 256 MiB.
  reserveBySize: true
  # Fields of the KubeletConfiguration, as in maxPods: 200. They are merged over Masterplan's.
  kubelet: {}
  # Kernel parameters, as in vm.max_map_count: 262144.
  sysctls: {}
  # Kernel modules to load, as in iscsi_tcp.
  kernelModules: []
  # Files to write to the nodes.
  files: []
  # Whether drains of these nodes may add replicas. It needs maintenance.extraReplicas too.
  extraReplicas: true

# The nodes that run workloads. They are the pool 'worker'.
workers:
  # How many nodes.
  count: 3
  # Exoscale instance type as family.size; a bare size is of the standard family.
  instanceType: standard.large
  # Root disk in GiB, 10 to 51200.
  diskGib: 100
  # Labels of the Kubernetes nodes.
  labels: {}
  # Taints of the Kubernetes nodes, as in gpu=true:NoSchedule.
  taints: []
  # Whether Exoscale places the nodes on different hosts. It cannot be changed for existing nodes.
  antiAffinity: true
  # Existing private networks of Exoscale, in the cluster's zone, to which the nodes are attached.
  privateNetworks: []
  # Whether the memory that is reserved for the kubelet grows with the instance's size. Otherwise it is 256 MiB.
  reserveBySize: true
  # Fields of the KubeletConfiguration, as in maxPods: 200. They are merged over Masterplan's.
  kubelet: {}
  # Kernel parameters, as in vm.max_map_count: 262144.
  sysctls: {}
  # Kernel modules to load, as in iscsi_tcp.
  kernelModules: []
  # Files to write to the nodes.
  files: []
  # Whether drains of these nodes may add replicas. It needs maintenance.extraReplicas too.
  extraReplicas: true
  # Worker numbers to leave unused. `worker-remove --node` adds those of the workers that it removes.
  skip: []
  # Whether the workers have public addresses. Without them, they need network.private and a way to the internet there.
  publicAddress: true
  # The limits within which cluster-autoscaler adds and removes workers. They need addOns.autoscaler.
  autoscale:
    # The lowest number of workers.
    min: 0
    # The highest number of workers. 0 switches autoscaling off for the pool.
    max: 0

# More pools of workers, each with a name and the fields of workers. The nodes of pool gpu are called <name>-gpu-1 and
# so on.
workerPools: []

# Kubernetes itself.
kubernetes:
  # Kubernetes version as v1.MINOR.PATCH, 1.36 to 1.38; existing clusters may have 1.35.
  version: v1.36.8
  # When `apply` raises the version, only the control plane gets it for this time, as 2d. Empty upgrades all at once.
  upgradeSoak: ""
  # Whether such an upgrade is completed only when a person approves after the soak.
  upgradeApproval: false
  # patch: a server installs new patch versions in the masters' maintenance window, and rolls back if health gets worse.
  # off: only `upgrade` and `patch` change the version.
  autoUpgrade: off
  # How many days after its release a patch version is installed automatically, 0 to 90.
  autoUpgradeAfterDays: 7
  # Another cluster of this host, such as staging. A patch is then due only when that cluster has been healthy on it for
  # autoUpgradeAfterDays.
  autoUpgradeFollows: ""
  # The services' addresses; the first is the API server's, the tenth the cluster DNS's.
  serviceCidr: 10.100.0.0/16
  # The cluster's DNS domain.
  clusterDomain: cluster.local
  # The API servers' port, on masters and on the elastic IP.
  apiPort: 6443
  # A DNS name for certificates and kubeconfigs; empty uses addresses. Point it at the elastic IP, or at all masters if
  # there is none.
  endpointName: ""
  # More issuers of service account tokens, as in https://id.example.org/prod. New tokens name the first. Tokens of the
  # others and of https://kubernetes.default.svc.<clusterDomain> stay valid.
  serviceAccountIssuers: []
  # The Pod Security Standard of namespaces that have no label of their own.
  podSecurity:
    # The level that is enforced: privileged, baseline or restricted. With privileged, a pod can become root on its
    # node.
    level: baseline
    # Namespaces in which no level applies, besides kube-system and nginx-ingress.
    exemptNamespaces: []
  # Your own settings of kube-apiserver.
  apiServer:
    # More flags, as in event-ttl: 2h. Flags that Masterplan owns are refused.
    flags: {}
    # Feature gates, each true or false.
    featureGates: {}
    # Files that the flags name. They are written to the nodes, and mounted into the component's pod at the same path.
    files: []
  # Your own settings of kube-controller-manager.
  controllerManager:
    # More flags, as in event-ttl: 2h. Flags that Masterplan owns are refused.
    flags: {}
    # Feature gates, each true or false.
    featureGates: {}
    # Files that the flags name. They are written to the nodes, and mounted into the component's pod at the same path.
    files: []
  # Your own settings of kube-scheduler.
  scheduler:
    # More flags, as in event-ttl: 2h. Flags that Masterplan owns are refused.
    flags: {}
    # Feature gates, each true or false.
    featureGates: {}
    # Files that the flags name. They are written to the nodes, and mounted into the component's pod at the same path.
    files: []
  # Your own settings of kube-proxy, on all nodes. Its flags become fields of its configuration file.
  kubeProxy:
    # More flags, as in event-ttl: 2h. Flags that Masterplan owns are refused.
    flags: {}
    # Feature gates, each true or false.
    featureGates: {}
    # Files that the flags name. They are written to the nodes, and mounted into the component's pod at the same path.
    files: []

# Both etcd clusters: infra-etcd and kubernetes-etcd.
etcd:
  # etcd version as v3.MINOR.PATCH, 3.6 or 3.7; 3.7 needs Kubernetes 1.37 or later.
  version: v3.6.18

# The pod network.
network:
  # The network plugin: flannel or cilium. It cannot be changed for existing clusters.
  plugin: flannel
  # An existing private network of Exoscale with DHCP, over which the nodes reach each other. Empty: they use their
  # public addresses. It cannot be changed for existing clusters.
  private: ""
  # How pod traffic between nodes is encrypted: wireguard or none. A running cluster changes it in rounds, without
  # losing a packet. Cilium needs none, which is its default in a private network.
  encryption: wireguard
  # The pods' addresses; each node takes a /24 of it.
  podCidr: 10.244.0.0/16
  # flannel version.
  flannelVersion: v0.28.11
  # Version of the containernetworking plugins.
  cniPluginsVersion: v1.9.1
  # Version of flannel's own CNI plugin.
  flannelCniPluginVersion: v1.9.1-flannel3
  # UDP port of the vxlan between nodes.
  vxlanPort: 8472

# The operating system of every node.
operatingSystem:
  # Flatcar Container Linux version, registered as a custom template when the zone does not have it yet. With
  # operatingSystem.pinned, existing nodes get it too.
  version: 4757.2.6
  # Address of the qcow2 image; empty takes Flatcar's own for the version.
  imageUrl: ""
  # MD5 of the image in hexadecimal, as the Exoscale API asks for it; empty reads it from the DIGESTS file beside the
  # image.
  imageMd5: ""
  # How new instances boot the image: uefi or legacy. Change it only if they do not boot.
  bootMode: uefi
  # Whether all nodes keep operatingSystem.version, instead of following Flatcar's stable channel. Nodes with another
  # version install it, and reboot in the maintenance windows.
  pinned: false

# Who may reach the nodes and the API server.
access:
  # Networks from which SSH to the nodes is allowed. The default suits only the simulated cloud; on Exoscale, write your
  # own address here, or name a bastion.
  operatorCidrs:
    - 127.0.0.0/8
  # Networks from which the API server can be reached. Exoscale's elastic IP needs a port that is open to all, so a
  # narrower list needs access.apiElasticIp: false.
  apiCidrs:
    - 0.0.0.0/0
  # Whether the API has an elastic IP. Without one, kubeconfigs have a context for each master. Switching it off
  # releases the address.
  apiElasticIp: true
  # Networks from which ports 80 and 443 of the workers can be reached.
  ingressCidrs:
    - 0.0.0.0/0
  # More ports of the nodes to open, such as NodePorts.
  firewallRules: []
  # Sign-in with kubectl at an identity provider (OpenID Connect).
  oidc:
    # The provider's address, as in https://id.example.org. Empty: people have certificates only.
    issuer: ""
    # The id of kubectl there.
    clientId: ""
    # The certificates (PEM) of the provider's private CA. Empty: the system's CAs are trusted.
    certificateAuthority: ""
    # The claim with a person's name. Kubernetes knows them as oidc:NAME.
    usernameClaim: email
    # The claim with a person's groups. Kubernetes knows them as oidc:GROUP.
    groupsClaim: groups
  # A jump host, through which Masterplan reaches SSH and the API of the nodes.
  bastion:
    # The jump host's IPv4 address. The nodes admit SSH and API requests from it. Empty: Masterplan connects directly.
    address: ""
    # The port of its sshd.
    port: 22
    # The account there. It needs no shell, only TCP forwarding.
    user: ""
    # Its public host key, as in ssh-ed25519 AAAA…. A line of ssh-keyscan will do.
    hostKey: ""
    # A reference to the secret with the account's private key, as in ${secret:bastion}.
    privateKey: ""

# The add-ons to install.
addOns:
  # Cluster DNS.
  coreDns: true
  # Resource metrics for kubectl top and autoscaling.
  metricsServer: true
  # The ingress controller behind the workers' ports 80 and 443: traefik (Ingress and the Gateway API), nginx (F5 NGINX
  # Ingress Controller) or none.
  ingress: traefik
  # A second controller that runs, but gets no requests from outside: nginx, traefik or none. It prepares a move.
  standbyIngress: none
  # A managed elastic IP that leads to ports 80 and 443 of the workers, and stays when they are replaced.
  ingressElasticIp: false
  # Persistent volumes on Exoscale's block storage, and their snapshots. Masterplan's own API key must be allowed to
  # manage IAM roles and API keys.
  volumes: true
  # Network policies are enforced, by kube-network-policies. Without it, they have no effect. Cilium always enforces
  # them itself.
  networkPolicies: true
  # Services of type LoadBalancer get a managed elastic IP each, while Masterplan's server runs.
  loadBalancers: true
  # An idle pod on every node, from which Masterplan tests the pod network, Services and DNS.
  trafficProbe: true
  # Host and port at which pods reach Masterplan's server, as in masterplan.example.org:8443. It installs
  # cluster-autoscaler for the pools that have limits (autoscale).
  autoscaler: ""

# Your own Kubernetes objects. Each bootstrap applies them after the add-ons.
manifests: []

# Your own Helm charts. Each bootstrap installs them after the add-ons.
charts: []

# The version of Helm 4 that installs the charts. A master downloads it when it is first needed.
helmVersion: v4.3.3

# Where nodes download binaries and images from.
artifacts:
  # Base address that replaces the upstream hosts, for networks without internet; the path behind it is <host>/<path> of
  # the upstream address. Empty downloads from upstream.
  mirror: ""
  # Mirrors of image registries, as in registry.k8s.io: https://mirror.example.org/v2/k8s. Nodes ask the registry itself
  # if its mirror fails. The name _default means all other registries.
  registries: {}
  # SHA-512 in hexadecimal by upstream address. An address that is missing here is downloaded once by Masterplan,
  # checked against the checksum file beside it, and pinned for the cluster.
  checksums: {}

# When nodes may be rebooted into a new version of their operating system.
maintenance:
  # The time zone of the windows and freezes, as in Europe/Zurich.
  timeZone: UTC
  # When masters may be rebooted.
  masters:
    # The weekdays on which the window opens, as in Sat or Mon-Thu. Empty: every day.
    days: []
    # The time of day at which the window opens, as in 04:00.
    start: 04:00
    # How many minutes it stays open, 15 to 1440. A reboot starts only if it can finish within the window.
    minutes: 60
  # When workers may be rebooted.
  workers:
    # The weekdays on which the window opens, as in Sat or Mon-Thu. Empty: every day.
    days: []
    # The time of day at which the window opens, as in 04:00.
    start: 05:00
    # How many minutes it stays open, 15 to 1440. A reboot starts only if it can finish within the window.
    minutes: 60
  # Days on which no window opens, no repair reboots or replaces a worker, and cluster-autoscaler removes none, as in
  # 2026-12-24 or 2026-12-20..2027-01-05.
  freezes: []
  # How many workers an upgrade may drain at the same time, 1 to 100. It always respects PodDisruptionBudgets.
  maxUnavailable: 1
  # How many surge nodes each pool gets while an upgrade or a replacement drains its workers, 0 to 100.
  maxSurge: 0
  # Whether a drain first adds a replica to a Deployment that would otherwise have downtime, or whose budget allows no
  # eviction.
  extraReplicas: true
  # How many minutes a run waits for a surge pod, or for a moved pod that cannot start, 1 to 45.
  extraReplicaMinutes: 5

# When workers that stay NotReady are repaired.
repair:
  # Repair workers that stay NotReady: restart the kubelet, then reboot, then replace the machine with its disk.
  enabled: true
  # Also repair one lost master of three or more: start or reboot it, then replace at most one machine a day. It needs
  # repair.enabled.
  masters: false
  # How many minutes a node must be NotReady before it is repaired or reported, 1 to 1440.
  afterMinutes: 5
  # How many repairs of workers may begin within 24 hours, 1 to 1000.
  perDay: 3
  # Repairs stop while more than this percentage of the workers is NotReady, 1 to 100. One worker is always allowed.
  maxUnhealthyPercent: 40

# Your own health checks, and how health is judged after an upgrade.
health:
  # How many minutes health is watched after an automatic patch, 1 to 1440.
  watchMinutes: 30
  # How many seconds a problem must last before it counts, 0 to 3600.
  toleranceSeconds: 120
  # Whether a rolling change stops at the first node that fails its gate.
  gates: true
  # GET requests that must succeed.
  http: []
  # Prometheus queries whose values must be within limits. A query without data fails.
  prometheus: []
  # Jobs that must complete in the cluster.
  jobs: []

# Workflows that the server starts for this cluster, by schedule or on a finding.
triggers: []

# Workflows that run when a node has joined, and before and after its turn in a rolling change or its teardown.
hooks: []

# How often both etcd clusters are backed up, and where to.
backup:
  # A backup is taken when the last one is older than this many hours, 0 to 720; 0 takes none by schedule.
  everyHours: 24
  # Between those full backups, etcd alone is saved this often: a multiple of 15, or 0 for never.
  everyMinutes: 0
  # How many of the newest backups are kept, 1 to 100. As many full backups are kept too.
  keep: 7
  # For how many hours one backup each is kept in addition.
  keepHourly: 0
  # For how many days one backup each is kept in addition.
  keepDaily: 14
  # For how many weeks one backup each is kept in addition.
  keepWeekly: 6
  # A bucket (S3) that gets an encrypted copy of every backup, with all that a new Masterplan needs to take over the
  # cluster. A new cluster on Exoscale must name one, or decline it with ''. Its keys are then only in Masterplan's
  # database.
  bucket: ""
  # The address of the bucket's server, as in https://s3.example.org. Empty: Exoscale's object storage in the cluster's
  # zone.
  endpoint: ""
  # The PVCs that get a snapshot with each full backup. The first matching entry applies. The default is all PVCs, if
  # the cluster has addOns.volumes.
  volumes: [{namespace: '*'}]

# The container images of nodes and add-ons. A cluster keeps its images until you name others or adopt newer defaults.
images:
  # The sandbox container of every pod.
  pause: registry.k8s.io/pause:3.10.2
  # The proxy on each worker, in front of the API servers and the ingress controller.
  haproxy: docker.io/library/haproxy:3.2.31-alpine
  # CoreDNS.
  coreDns: registry.k8s.io/coredns/coredns:v1.14.7@sha256:7efd3c635b03efd68c4e8398fc45f0d993d0e9ab016f72c1cefb0fd6d01aa286
  # metrics-server.
  metricsServer: registry.k8s.io/metrics-server/metrics-server:v0.9.2@sha256:4d9d1c00911c693b5c17f5306c76955822a9c4b822ae6e8d37ff6829b5eadbd1
  # The ingress controller Traefik.
  traefik: docker.io/library/traefik:v3.8.3
  # The ingress controller NGINX.
  ingress: docker.io/nginx/nginx-ingress:5.8.2
  # kube-network-policies.
  networkPolicies: registry.k8s.io/networking/kube-network-policies:v1.1.2@sha256:c671f98e444825d57c590c92da1b5e66070917c4d3dff1f9279775e6b73254fe
  # Cilium's agent.
  cilium: quay.io/cilium/cilium:v1.20.5@sha256:aa72499f075ad729947ea91b026218aceba24f1a8e4534bf36b8368c7c561526
  # Cilium's operator.
  ciliumOperator: quay.io/cilium/operator-generic:v1.20.5@sha256:c6e7de6665aa9701db86c4fe46828a75a0d167afe084a9ffb5bce34b2c4fa8c4
  # cluster-autoscaler.
  autoscaler: registry.k8s.io/autoscaling/cluster-autoscaler:v1.36.1@sha256:461388d03eb5b55db58941ee7a81d9a619dd15302b01cbab9f5a9946715994b4
  # Exoscale's CSI driver.
  volumeDriver: docker.io/exoscale/csi-driver:0.34.7
  # The sidecar csi-provisioner.
  volumeProvisioner: registry.k8s.io/sig-storage/csi-provisioner:v3.6.0@sha256:6de50bacfd72627ffe4209e3db8ad7391d04ea6fb741bf51feab6c5dcfd80002
  # The sidecar csi-attacher.
  volumeAttacher: registry.k8s.io/sig-storage/csi-attacher:v4.4.1@sha256:033c2e5d3a190686c32298e0ae972a79aff903958db204a084c503356e66967d
  # The sidecar csi-snapshotter.
  volumeSnapshotter: registry.k8s.io/sig-storage/csi-snapshotter:v6.3.0@sha256:93fbf54dd67f586428ea339743160e1a5110c058afde3c2e824f11fbc6efae53
  # The snapshot controller.
  volumeSnapshotController: registry.k8s.io/sig-storage/snapshot-controller:v6.3.0@sha256:0576eac2184b2bca88f30ada56dfec1e98fa8045e27ecb6aedff23c48534a3ca
  # The sidecar csi-resizer.
  volumeResizer: registry.k8s.io/sig-storage/csi-resizer:v1.9.0@sha256:f1f352df97874442624fcef23eab04aa038f66cb0e361212f6ec09e92998184d
  # The liveness probe of the driver's controller.
  volumeControllerProbe: registry.k8s.io/sig-storage/livenessprobe:v2.11.0@sha256:82adbebdf5d5a1f40f246aef8ddbee7f89dea190652aefe83336008e69f9a89f
  # The sidecar csi-node-driver-registrar.
  volumeRegistrar: registry.k8s.io/sig-storage/csi-node-driver-registrar:v2.16.0@sha256:ab482308a4921e28a6df09a16ab99a457e9af9641ff44fb1be1a690d07ce8b70
  # The liveness probe of the driver on each node.
  volumeNodeProbe: registry.k8s.io/sig-storage/livenessprobe:v2.18.0@sha256:c4cc074199c045dd73ab85f28897e2a32f4d6f38ffdba4f3b13b8007ccbd3570

# Which of Masterplan's flags, units and configuration files the nodes get: 1 to 10. A cluster keeps its own until you
# name a higher one or adopt newer defaults.
settingsVersion: 10

# Whether a teardown and a start with an empty cluster are refused. Masters get Exoscale's instance protection too.
protected: false

# Whether losses of data, and all approvals, need another person than the one who has started the run. Switching it off
# needs that person too.
secondPerson: false
