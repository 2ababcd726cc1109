apiVersion: v1
kind: Pod
metadata:
  name: haproxy
  namespace: kube-system
  labels:
    app.kubernetes.io/managed-by: masterplan
    component: haproxy
    tier: node
  # The kubelet restarts this pod only if its uid changes.
  uid: "39f2c8fc0689050eae3779491157b88b"
spec:
  hostNetwork: true
  priorityClassName: system-node-critical
  # Nobody looks the class up for a static pod; without the number, a node's shutdown ends it with the ordinary ones.
  priority: 2000001000
  terminationGracePeriodSeconds: 4
  tolerations:
  - operator: Exists
  securityContext:
    seccompProfile:
      type: RuntimeDefault
  containers:
  - name: haproxy
    image: docker.io/library/haproxy:3.2.31-alpine
    imagePullPolicy: IfNotPresent
    command:
    - haproxy
    - "-db"
    - "-f"
    - /etc/haproxy/haproxy.cfg
    - "-W"
    - "-S"
    - "/run/haproxy/master.sock,mode,600"
    resources:
      requests:
        cpu: 100m
    securityContext:
      runAsUser: 0
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
        add:
        - NET_BIND_SERVICE
        - SETGID
        - SETUID
        - KILL
    volumeMounts:
    - name: host-1
      mountPath: /etc/haproxy
      readOnly: true
    - name: host-2
      mountPath: /run/haproxy
  volumes:
  - name: host-1
    hostPath:
      path: /etc/haproxy
      type: Directory
  - name: host-2
    hostPath:
      path: /run/haproxy
      type: DirectoryOrCreate
