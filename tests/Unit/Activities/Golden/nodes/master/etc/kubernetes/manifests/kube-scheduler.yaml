apiVersion: v1
kind: Pod
metadata:
  name: kube-scheduler
  namespace: kube-system
  labels:
    app.kubernetes.io/managed-by: masterplan
    component: kube-scheduler
    tier: node
  # The kubelet restarts this pod only if its uid changes.
  uid: "fb1c6a48d73bf1674702aff74adf9969"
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
  - name: kube-scheduler
    image: registry.k8s.io/kube-scheduler:v1.36.8
    imagePullPolicy: IfNotPresent
    command:
    - kube-scheduler
    - "--authentication-kubeconfig=/etc/kubernetes/scheduler.conf"
    - "--authorization-kubeconfig=/etc/kubernetes/scheduler.conf"
    - "--bind-address=127.0.0.1"
    - "--kubeconfig=/etc/kubernetes/scheduler.conf"
    - "--leader-elect=true"
    - "--profiling=false"
    resources:
      requests:
        cpu: 100m
    startupProbe:
      httpGet:
        host: 127.0.0.1
        path: /healthz
        port: 10259
        scheme: HTTPS
      periodSeconds: 1
      timeoutSeconds: 15
      failureThreshold: 300
    livenessProbe:
      httpGet:
        host: 127.0.0.1
        path: /healthz
        port: 10259
        scheme: HTTPS
      periodSeconds: 10
      timeoutSeconds: 15
      failureThreshold: 8
    readinessProbe:
      httpGet:
        host: 127.0.0.1
        path: /healthz
        port: 10259
        scheme: HTTPS
      periodSeconds: 1
      timeoutSeconds: 15
      failureThreshold: 3
    volumeMounts:
    - name: host-1
      mountPath: /etc/kubernetes/scheduler.conf
      readOnly: true
  volumes:
  - name: host-1
    hostPath:
      path: /etc/kubernetes/scheduler.conf
      type: File
