apiVersion: v1
kind: Pod
metadata:
  name: kube-controller-manager
  namespace: kube-system
  labels:
    app.kubernetes.io/managed-by: masterplan
    component: kube-controller-manager
    tier: node
  # The kubelet restarts this pod only if its uid changes.
  uid: "7d5eb57e7e3caa62f56f785c2647b26f"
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
  - name: kube-controller-manager
    image: registry.k8s.io/kube-controller-manager:v1.36.8
    imagePullPolicy: IfNotPresent
    command:
    - kube-controller-manager
    - "--allocate-node-cidrs=false"
    - "--authentication-kubeconfig=/etc/kubernetes/controller-manager.conf"
    - "--authorization-kubeconfig=/etc/kubernetes/controller-manager.conf"
    - "--bind-address=127.0.0.1"
    - "--client-ca-file=/etc/kubernetes/pki/ca.crt"
    - "--cluster-cidr=10.244.0.0/16"
    - "--cluster-name=demo"
    - "--cluster-signing-cert-file=/etc/kubernetes/pki/signer-ca.crt"
    - "--cluster-signing-key-file=/etc/kubernetes/pki/signer-ca.key"
    - "--controllers=*"
    - "--kubeconfig=/etc/kubernetes/controller-manager.conf"
    - "--leader-elect=true"
    - "--profiling=false"
    - "--requestheader-client-ca-file=/etc/kubernetes/pki/front-proxy-ca.crt"
    - "--root-ca-file=/etc/kubernetes/pki/ca.crt"
    - "--service-account-private-key-file=/etc/kubernetes/pki/sa.key"
    - "--service-cluster-ip-range=10.100.0.0/16"
    - "--terminated-pod-gc-threshold=1000"
    - "--use-service-account-credentials=true"
    resources:
      requests:
        cpu: 200m
    startupProbe:
      httpGet:
        host: 127.0.0.1
        path: /healthz
        port: 10257
        scheme: HTTPS
      periodSeconds: 1
      timeoutSeconds: 15
      failureThreshold: 300
    livenessProbe:
      httpGet:
        host: 127.0.0.1
        path: /healthz
        port: 10257
        scheme: HTTPS
      periodSeconds: 10
      timeoutSeconds: 15
      failureThreshold: 8
    readinessProbe:
      httpGet:
        host: 127.0.0.1
        path: /healthz
        port: 10257
        scheme: HTTPS
      periodSeconds: 1
      timeoutSeconds: 15
      failureThreshold: 3
    volumeMounts:
    - name: host-1
      mountPath: /etc/kubernetes/pki
      readOnly: true
    - name: host-2
      mountPath: /etc/kubernetes/controller-manager.conf
      readOnly: true
  volumes:
  - name: host-1
    hostPath:
      path: /etc/kubernetes/pki
      type: Directory
  - name: host-2
    hostPath:
      path: /etc/kubernetes/controller-manager.conf
      type: File
