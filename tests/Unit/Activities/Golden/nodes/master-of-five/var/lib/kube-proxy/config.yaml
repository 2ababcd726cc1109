apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
bindAddress: 0.0.0.0
clientConnection:
  kubeconfig: /etc/kubernetes/kube-proxy.conf
clusterCIDR: 10.32.0.0/12
healthzBindAddress: 127.0.0.1:10256
hostnameOverride: demo-master-3
metricsBindAddress: 127.0.0.1:10249
mode: nftables
nodePortAddresses:
- primary
