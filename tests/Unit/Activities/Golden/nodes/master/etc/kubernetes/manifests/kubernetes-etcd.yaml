apiVersion: v1
kind: Pod
metadata:
  name: kubernetes-etcd
  namespace: kube-system
  labels:
    app.kubernetes.io/managed-by: masterplan
    component: kubernetes-etcd
    tier: node
  # The kubelet restarts this pod only if its uid changes.
  uid: "10f174b0d84422ff6a1debe1010b3a9c"
spec:
  hostNetwork: true
  priorityClassName: system-node-critical
  # Nobody looks the class up for a static pod; without the number, a node's shutdown ends it with the ordinary ones.
  priority: 2000001000
  terminationGracePeriodSeconds: 30
  tolerations:
  - operator: Exists
  securityContext:
    seccompProfile:
      type: RuntimeDefault
  containers:
  - name: kubernetes-etcd
    image: gcr.io/etcd-development/etcd:v3.6.18
    imagePullPolicy: IfNotPresent
    command:
    - /usr/local/bin/etcd
    - "--name=demo-master-1"
    - "--data-dir=/var/lib/etcd"
    - "--listen-client-urls=https://127.0.0.1:12379,https://192.0.2.11:12379"
    - "--advertise-client-urls=https://192.0.2.11:12379"
    - "--listen-peer-urls=https://192.0.2.11:12380"
    - "--initial-advertise-peer-urls=https://192.0.2.11:12380"
    - "--listen-metrics-urls=http://127.0.0.1:12381"
    - "--initial-cluster=demo-master-1=https://192.0.2.11:12380,demo-master-2=https://192.0.2.12:12380,demo-master-3=https://192.0.2.13:12380"
    - "--initial-cluster-token=demo-kubernetes"
    - "--initial-cluster-state=new"
    - "--client-cert-auth=true"
    - "--trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt"
    - "--cert-file=/etc/kubernetes/pki/etcd/server.crt"
    - "--key-file=/etc/kubernetes/pki/etcd/server.key"
    - "--peer-client-cert-auth=true"
    - "--peer-trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt"
    - "--peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt"
    - "--peer-key-file=/etc/kubernetes/pki/etcd/peer.key"
    - "--quota-backend-bytes=2147483648"
    - "--snapshot-count=10000"
    - "--watch-progress-notify-interval=5s"
    - "--feature-gates=InitialCorruptCheck=true"
    resources:
      requests:
        cpu: 100m
    startupProbe:
      httpGet:
        host: 127.0.0.1
        path: /livez
        port: 12381
        scheme: HTTP
      periodSeconds: 1
      timeoutSeconds: 15
      failureThreshold: 300
    livenessProbe:
      httpGet:
        host: 127.0.0.1
        path: /livez
        port: 12381
        scheme: HTTP
      periodSeconds: 10
      timeoutSeconds: 15
      failureThreshold: 8
    readinessProbe:
      httpGet:
        host: 127.0.0.1
        path: /readyz
        port: 12381
        scheme: HTTP
      periodSeconds: 1
      timeoutSeconds: 15
      failureThreshold: 3
    volumeMounts:
    - name: host-1
      mountPath: /etc/kubernetes/pki/etcd
      readOnly: true
    - name: host-2
      mountPath: /var/lib/etcd
  volumes:
  - name: host-1
    hostPath:
      path: /etc/kubernetes/pki/etcd
      type: Directory
  - name: host-2
    hostPath:
      path: /var/lib/etcd
      type: DirectoryOrCreate
