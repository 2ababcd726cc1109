# kube-network-policies v1.1.2 as its install.yaml has it, except that:
# - pods have the priority of a node's own
# - they run on every node, whatever its taints
# - their memory is limited
# - --v=2 is left out, which writes the first bytes of packets between pods to the log
apiVersion: v1
kind: ServiceAccount
metadata:
  name: kube-network-policies
  namespace: kube-system
  labels: {app: kube-network-policies}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: kube-network-policies
rules:
- apiGroups: [""]
  resources: [pods, namespaces]
  verbs: [list, watch]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: kube-network-policies
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: kube-network-policies
subjects:
- kind: ServiceAccount
  name: kube-network-policies
  namespace: kube-system
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kube-network-policies
  namespace: kube-system
spec:
  selector:
    matchLabels:
      app: kube-network-policies
  template:
    metadata:
      labels:
        app: kube-network-policies
    spec:
      serviceAccountName: kube-network-policies
      priorityClassName: system-node-critical
      hostNetwork: true
      tolerations:
      - operator: Exists
      containers:
      - name: kube-network-policies
        image: "{{images.networkPolicies}}"
        args: [/bin/netpol, "--hostname-override=$(MY_NODE_NAME)", --nfqueue-id=98]
        env:
        - name: MY_NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        resources: {requests: {cpu: 100m, memory: 50Mi}, limits: {memory: 500Mi}}
        securityContext:
          privileged: true
        volumeMounts:
        - {name: nri-plugin, mountPath: /var/run/nri}
        - {name: netns, mountPath: /var/run/netns, mountPropagation: HostToContainer}
      volumes:
      - name: nri-plugin
        hostPath: {path: /var/run/nri, type: DirectoryOrCreate}
      - name: netns
        hostPath: {path: /var/run/netns, type: DirectoryOrCreate}
