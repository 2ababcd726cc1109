apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  anonymous:
    enabled: false
  webhook:
    enabled: true
    cacheTTL: 2m0s
  x509:
    clientCAFile: /etc/kubernetes/pki/ca.crt
authorization:
  mode: Webhook
cgroupDriver: systemd
containerLogMaxFiles: 3
containerLogMaxSize: 50Mi
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
eventRecordQPS: 50
failCgroupV1: true
kubeReserved:
  cpu: 100m
  memory: 768Mi
podPidsLimit: 4096
protectKernelDefaults: true
readOnlyPort: 0
resolvConf: /run/systemd/resolve/resolv.conf
seccompDefault: true
serverTLSBootstrap: false
shutdownGracePeriod: 45s
shutdownGracePeriodCriticalPods: 30s
staticPodPath: /etc/kubernetes/manifests
streamingConnectionIdleTimeout: 5m0s
systemReserved:
  cpu: 100m
  memory: 256Mi
tlsCertFile: /etc/kubernetes/pki/kubelet.crt
tlsCipherSuites:
- TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
- TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384
- TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305
- TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
- TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
- TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305
tlsMinVersion: VersionTLS12
tlsPrivateKeyFile: /etc/kubernetes/pki/kubelet.key
volumePluginDir: /var/lib/kubelet/volumeplugins
clusterDNS:
- 10.96.0.10
clusterDomain: corp.example
registerWithTaints:
- key: node-role.kubernetes.io/control-plane
  effect: NoSchedule
