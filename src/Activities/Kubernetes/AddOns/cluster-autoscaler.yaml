# cluster-autoscaler 1.36.1 as upstream's example for externalgrpc has it, except that:
# - it runs on masters, so that it holds no worker and works without any
# - its role has no rights on objects that it does not use, and those to its lock and status in kube-system only
# - it restarts when its certificate or the server's address has changed, which it reads at its start
# - nodes with pods of kube-system may go, as in every other removal of workers
# - it removes nodes together if it can, and repeats a refused request after a minute, because removals exclude each other
# - it keeps each pool at its minimum at least
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cluster-autoscaler
  namespace: kube-system
  labels: {app: cluster-autoscaler}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: cluster-autoscaler
rules:
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
- apiGroups: [""]
  resources: [pods/status]
  verbs: [update]
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch, update]
- apiGroups: [""]
  resources: [namespaces, pods, services, replicationcontrollers, persistentvolumeclaims, persistentvolumes]
  verbs: [get, list, watch]
- apiGroups: [apps]
  resources: [daemonsets, replicasets, statefulsets]
  verbs: [get, list, watch]
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, list, watch]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [list, watch]
- apiGroups: [resource.k8s.io]
  resources: [deviceclasses, resourceclaims, resourceslices]
  verbs: [get, list, watch]
- apiGroups: [storage.k8s.io]
  resources: [csidrivers, csinodes, csistoragecapacities, storageclasses, volumeattachments]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: cluster-autoscaler
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: cluster-autoscaler
subjects:
- kind: ServiceAccount
  name: cluster-autoscaler
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cluster-autoscaler
  namespace: kube-system
rules:
- apiGroups: [""]
  resources: [configmaps]
  verbs: [create]
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [cluster-autoscaler-status]
  verbs: [get, update, delete]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [cluster-autoscaler]
  verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cluster-autoscaler
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cluster-autoscaler
subjects:
- kind: ServiceAccount
  name: cluster-autoscaler
  namespace: kube-system
---
apiVersion: v1
kind: Secret
metadata:
  name: cluster-autoscaler
  namespace: kube-system
type: Opaque
data:
  tls.crt: "{{certificate}}"
  tls.key: "{{key}}"
  ca.crt: "{{authority}}"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: cluster-autoscaler
  namespace: kube-system
data:
  cloud-config: |
    address: {{quotedAutoscaler}}
    cert: /etc/masterplan/tls.crt
    key: /etc/masterplan/tls.key
    cacert: /etc/masterplan/ca.crt
    grpc_timeout: 30s
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cluster-autoscaler
  namespace: kube-system
spec:
  replicas: 1
  selector:
    matchLabels:
      app: cluster-autoscaler
  template:
    metadata:
      labels:
        app: cluster-autoscaler
      annotations:
        masterplan/configuration: "{{autoscalerHash}}"
    spec:
      serviceAccountName: cluster-autoscaler
      priorityClassName: system-cluster-critical
      # Cluster DNS runs on workers.
      dnsPolicy: Default
      nodeSelector: {node-role.kubernetes.io/control-plane: ""}
      tolerations:
      - key: node-role.kubernetes.io/control-plane
        effect: NoSchedule
      containers:
      - name: cluster-autoscaler
        image: "{{images.autoscaler}}"
        command:
        - ./cluster-autoscaler
        - --cloud-provider=externalgrpc
        - --cloud-config=/etc/cluster-autoscaler/cloud-config
        - --enforce-node-group-min-size
        - --skip-nodes-with-system-pods=false
        - --node-deletion-batcher-interval=10s
        - --initial-node-group-backoff-duration=1m
        - --max-node-group-backoff-duration=5m
        resources: {requests: {cpu: 100m, memory: 300Mi}, limits: {memory: 600Mi}}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          runAsNonRoot: true
          runAsUser: 65534
          seccompProfile:
            type: RuntimeDefault
          capabilities:
            drop: [ALL]
        volumeMounts:
        - {name: configuration, mountPath: /etc/cluster-autoscaler, readOnly: true}
        - {name: certificate, mountPath: /etc/masterplan, readOnly: true}
      volumes:
      - name: configuration
        configMap:
          name: cluster-autoscaler
      - name: certificate
        secret:
          secretName: cluster-autoscaler
