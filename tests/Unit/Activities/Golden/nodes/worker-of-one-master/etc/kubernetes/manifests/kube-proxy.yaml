apiVersion: v1
kind: Pod
metadata:
  name: kube-proxy
  namespace: kube-system
  labels:
    app.kubernetes.io/managed-by: masterplan
    component: kube-proxy
    tier: node
  # The kubelet restarts this pod only if its uid changes.
  uid: "16d2918cb9658d0a67796f5ee251c408"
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
      type: Unconfined
  containers:
  - name: kube-proxy
    image: registry.k8s.io/kube-proxy:v1.36.8
    imagePullPolicy: IfNotPresent
    command:
    - kube-proxy
    - "--config=/var/lib/kube-proxy/config.yaml"
    resources:
      requests:
        cpu: 100m
    securityContext:
      privileged: true
    startupProbe:
      httpGet:
        host: 127.0.0.1
        path: /livez
        port: 10256
        scheme: HTTP
      periodSeconds: 1
      timeoutSeconds: 15
      failureThreshold: 300
    livenessProbe:
      httpGet:
        host: 127.0.0.1
        path: /livez
        port: 10256
        scheme: HTTP
      periodSeconds: 10
      timeoutSeconds: 15
      failureThreshold: 8
    readinessProbe:
      httpGet:
        host: 127.0.0.1
        path: /healthz
        port: 10256
        scheme: HTTP
      periodSeconds: 1
      timeoutSeconds: 15
      failureThreshold: 3
    volumeMounts:
    - name: host-1
      mountPath: /lib/modules
      readOnly: true
    - name: host-2
      mountPath: /var/lib/kube-proxy/config.yaml
      readOnly: true
    - name: host-3
      mountPath: /etc/kubernetes/kube-proxy.conf
      readOnly: true
  volumes:
  - name: host-1
    hostPath:
      path: /lib/modules
      type: Directory
  - name: host-2
    hostPath:
      path: /var/lib/kube-proxy/config.yaml
      type: File
  - name: host-3
    hostPath:
      path: /etc/kubernetes/kube-proxy.conf
      type: File
