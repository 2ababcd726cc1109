# A pod on each worker, from whose network the witness sends requests. The witness finds it by its command.
apiVersion: v1
kind: Namespace
metadata: {name: witness}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: witness, namespace: witness}
spec:
  selector:
    matchLabels: {app: witness}
  template:
    metadata:
      labels: {app: witness}
    spec:
      nodeSelector: {node-role.kubernetes.io/worker: ""}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 1
      containers:
        - name: witness
          image: docker.io/library/haproxy:3.2.31-alpine
          command: [sleep, "86399"]
