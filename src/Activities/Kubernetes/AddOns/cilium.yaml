# Cilium 1.20.5 as its chart renders it with these values: ipam.mode=cluster-pool, kubeProxyReplacement=false, cni.chainingMode=portmap,
# securityContext.privileged=true, cgroup.autoMount.enabled=false, cgroup.hostRoot=/sys/fs/cgroup, envoy.enabled=false, l7Proxy=false and
# hubble.enabled=false, except that:
# - settings are left out where the program has the same default
# - pods reach the API servers as the kubelet does, because Services need a pod network first
# - it gives no addresses to Services of type LoadBalancer, because Masterplan does
# - one init container prepares the node, and the configuration is mounted instead of copied
# - a second operator stays off a node because of its port
# - the operator may do everything in Cilium's own API group, and deletes no pods
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cilium
  namespace: kube-system
  labels: {app.kubernetes.io/part-of: cilium}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cilium-operator
  namespace: kube-system
  labels: {app.kubernetes.io/part-of: cilium}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: cilium-config
  namespace: kube-system
data:
  identity-allocation-mode: crd
  ipam: cluster-pool
  cluster-pool-ipv4-cidr: "{{podCidr}}"
  cluster-pool-ipv4-mask-size: "24"
  enable-ipv6: "false"
  routing-mode: tunnel
  tunnel-protocol: vxlan
  tunnel-port: "{{vxlanPort}}"
  kube-proxy-replacement: "false"
  enable-l7-proxy: "false"
  enable-lb-ipam: "false"
  enable-well-known-identities: "false"
  cgroup-root: /sys/fs/cgroup
  preallocate-bpf-maps: "false"
  monitor-aggregation: medium
  write-cni-conf-when-ready: /host/etc/cni/net.d/05-cilium.conflist
  cni-exclusive: "true"
  cni-chaining-mode: portmap
  operator-api-serve-addr: 127.0.0.1:9234
  unmanaged-pod-watcher-interval: "0"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: cilium
rules:
- apiGroups: [""]
  resources: [namespaces, nodes, pods, services]
  verbs: [get, list, watch]
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [get, list, watch]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  verbs: [get, list, watch]
- apiGroups: [cilium.io]
  resources: ["*"]
  verbs: [get, list, watch]
- apiGroups: [cilium.io]
  resources: [ciliumendpoints, ciliumidentities, ciliumnodes]
  verbs: [create]
- apiGroups: [cilium.io]
  resources: [ciliumidentities, ciliumnodes, ciliumnodes/status]
  verbs: [update]
- apiGroups: [cilium.io]
  resources: [ciliumendpoints, ciliumendpoints/status]
  verbs: [delete, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: cilium
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: cilium
subjects:
- kind: ServiceAccount
  name: cilium
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cilium-config-agent
  namespace: kube-system
rules:
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cilium-config-agent
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cilium-config-agent
subjects:
- kind: ServiceAccount
  name: cilium
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: cilium-operator
rules:
- apiGroups: [""]
  resources: [namespaces, nodes, pods, services]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [nodes, nodes/status]
  verbs: [patch]
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [cilium-config]
  verbs: [patch]
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [get, list, watch]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create, get, update]
- apiGroups: [cilium.io]
  resources: ["*"]
  verbs: ["*"]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  verbs: [create, get, list, watch]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames:
  - ciliumbgpadvertisements.cilium.io
  - ciliumbgpclusterconfigs.cilium.io
  - ciliumbgpnodeconfigoverrides.cilium.io
  - ciliumbgpnodeconfigs.cilium.io
  - ciliumbgppeerconfigs.cilium.io
  - ciliumcidrgroups.cilium.io
  - ciliumclusterwideenvoyconfigs.cilium.io
  - ciliumclusterwidenetworkpolicies.cilium.io
  - ciliumdatapathplugins.cilium.io
  - ciliumegressgatewaypolicies.cilium.io
  - ciliumendpoints.cilium.io
  - ciliumendpointslices.cilium.io
  - ciliumenvoyconfigs.cilium.io
  - ciliumgatewayclassconfigs.cilium.io
  - ciliumidentities.cilium.io
  - ciliuml2announcementpolicies.cilium.io
  - ciliumloadbalancerippools.cilium.io
  - ciliumlocalredirectpolicies.cilium.io
  - ciliumnetworkpolicies.cilium.io
  - ciliumnodeconfigs.cilium.io
  - ciliumnodes.cilium.io
  - ciliumpodippools.cilium.io
  verbs: [update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: cilium-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: cilium-operator
subjects:
- kind: ServiceAccount
  name: cilium-operator
  namespace: kube-system
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cilium-operator
  namespace: kube-system
spec:
  replicas: "{{replicas}}"
  selector:
    matchLabels:
      name: cilium-operator
  strategy:
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
  template:
    metadata:
      labels:
        name: cilium-operator
    spec:
      serviceAccountName: cilium-operator
      priorityClassName: system-cluster-critical
      hostNetwork: true
      # No node is Ready before the operator gave it a pod network.
      tolerations:
      - operator: Exists
        effect: NoSchedule
      containers:
      - name: cilium-operator
        image: "{{images.ciliumOperator}}"
        command: [cilium-operator-generic, --config-dir=/tmp/cilium/config-map]
        env:
        - name: K8S_NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - {name: CILIUM_K8S_NAMESPACE, value: kube-system}
        - {name: KUBERNETES_SERVICE_HOST, value: 127.0.0.1}
        - {name: KUBERNETES_SERVICE_PORT, value: "{{apiPort}}"}
        ports:
        - {name: health, containerPort: 9234, hostPort: 9234}
        livenessProbe:
          httpGet: {host: 127.0.0.1, path: /healthz, port: 9234}
          initialDelaySeconds: 60
          timeoutSeconds: 3
        readinessProbe:
          httpGet: {host: 127.0.0.1, path: /healthz, port: 9234}
          periodSeconds: 5
          timeoutSeconds: 3
          failureThreshold: 5
        resources: {requests: {cpu: 50m, memory: 100Mi}}
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop: [ALL]
        volumeMounts:
        - {name: configuration, mountPath: /tmp/cilium/config-map, readOnly: true}
      volumes:
      - name: configuration
        configMap:
          name: cilium-config
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: cilium
  namespace: kube-system
spec:
  selector:
    matchLabels:
      k8s-app: cilium
  template:
    metadata:
      labels:
        k8s-app: cilium
    spec:
      serviceAccountName: cilium
      priorityClassName: system-node-critical
      hostNetwork: true
      terminationGracePeriodSeconds: 1
      tolerations:
      - operator: Exists
      initContainers:
      # systemd's defaults drop packets of new interfaces, so cilium-sysctlfix adds a file to /etc/sysctl.d of the node.
      - name: prepare-node
        image: "{{images.cilium}}"
        command:
        - bash
        - -ec
        - |
          /install-plugin.sh
          cp /usr/bin/cilium-sysctlfix /host/opt/cni/bin/
          nsenter --mount=/host/proc/1/ns/mnt /opt/cni/bin/cilium-sysctlfix
          rm /host/opt/cni/bin/cilium-sysctlfix
        securityContext:
          privileged: true
        volumeMounts:
        - {name: cni-programs, mountPath: /host/opt/cni/bin}
        - {name: proc, mountPath: /host/proc}
      containers:
      - name: cilium-agent
        image: "{{images.cilium}}"
        command: [cilium-agent, --config-dir=/tmp/cilium/config-map]
        env:
        - name: K8S_NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - {name: CILIUM_K8S_NAMESPACE, value: kube-system}
        - {name: KUBERNETES_SERVICE_HOST, value: 127.0.0.1}
        - {name: KUBERNETES_SERVICE_PORT, value: "{{apiPort}}"}
        startupProbe:
          httpGet: {host: 127.0.0.1, path: /healthz, port: 9879, httpHeaders: [{name: brief, value: "true"}]}
          periodSeconds: 2
          failureThreshold: 300
        livenessProbe:
          httpGet:
            host: 127.0.0.1
            path: /healthz
            port: 9879
            httpHeaders: [{name: brief, value: "true"}, {name: require-k8s-connectivity, value: "false"}]
          periodSeconds: 30
          timeoutSeconds: 5
          failureThreshold: 10
        readinessProbe:
          httpGet: {host: 127.0.0.1, path: /healthz, port: 9879, httpHeaders: [{name: brief, value: "true"}]}
          periodSeconds: 30
          timeoutSeconds: 5
        resources: {requests: {cpu: 100m, memory: 300Mi}}
        securityContext:
          privileged: true
        volumeMounts:
        - {name: configuration, mountPath: /tmp/cilium/config-map, readOnly: true}
        - {name: cni-configuration, mountPath: /host/etc/cni/net.d}
        - {name: state, mountPath: /var/run/cilium}
        - {name: netns, mountPath: /var/run/cilium/netns, mountPropagation: HostToContainer}
        - {name: bpf, mountPath: /sys/fs/bpf, mountPropagation: Bidirectional}
        - {name: cgroup, mountPath: /sys/fs/cgroup}
        - {name: modules, mountPath: /lib/modules, readOnly: true}
        - {name: xtables-lock, mountPath: /run/xtables.lock}
      volumes:
      - name: configuration
        configMap:
          name: cilium-config
      - name: cni-programs
        hostPath: {path: /opt/cni/bin, type: DirectoryOrCreate}
      - name: cni-configuration
        hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}
      - name: proc
        hostPath: {path: /proc, type: Directory}
      - name: state
        hostPath: {path: /var/run/cilium, type: DirectoryOrCreate}
      - name: netns
        hostPath: {path: /var/run/netns, type: DirectoryOrCreate}
      # systemd mounts both file systems.
      - name: bpf
        hostPath: {path: /sys/fs/bpf, type: Directory}
      - name: cgroup
        hostPath: {path: /sys/fs/cgroup, type: Directory}
      - name: modules
        hostPath: {path: /lib/modules, type: Directory}
      - name: xtables-lock
        hostPath: {path: /run/xtables.lock, type: FileOrCreate}
