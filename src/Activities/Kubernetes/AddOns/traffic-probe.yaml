# An idle pod on every node. Masterplan sends test traffic from its network namespace, with the node's own programs.
apiVersion: v1
kind: Namespace
metadata:
  name: masterplan-probe
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: traffic-probe, namespace: masterplan-probe}
spec:
  selector:
    matchLabels: {app: traffic-probe}
  template:
    metadata:
      labels: {app: traffic-probe}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 1
      tolerations:
      - operator: Exists
      securityContext:
        runAsNonRoot: true
        runAsUser: 65535
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: pause
        image: "{{images.pause}}"
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
---
# Nothing listens here. The node's own pod refuses a connection, whereas a stale rule of kube-proxy leads nowhere.
apiVersion: v1
kind: Service
metadata: {name: traffic-probe, namespace: masterplan-probe}
spec:
  selector: {app: traffic-probe}
  internalTrafficPolicy: Local
  ports:
  - {name: discard, port: 9, protocol: TCP, targetPort: 9}
---
# Policies add up, so the tests pass beside one that denies everything.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: traffic-probe, namespace: masterplan-probe}
spec:
  podSelector:
    matchLabels: {app: traffic-probe}
  policyTypes: [Ingress, Egress]
  ingress: [{}]
  egress: [{}]
