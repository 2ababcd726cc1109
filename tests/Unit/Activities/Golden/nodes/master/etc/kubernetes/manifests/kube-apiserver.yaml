apiVersion: v1
kind: Pod
metadata:
  name: kube-apiserver
  namespace: kube-system
  labels:
    app.kubernetes.io/managed-by: masterplan
    component: kube-apiserver
    tier: node
  # The kubelet restarts this pod only if its uid changes.
  uid: "cb95100be9030fa812d83045c56de68d"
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
  - name: kube-apiserver
    image: registry.k8s.io/kube-apiserver:v1.36.8
    imagePullPolicy: IfNotPresent
    command:
    - kube-apiserver
    - "--advertise-address=192.0.2.11"
    - "--secure-port=6443"
    - "--allow-privileged=true"
    - "--authorization-mode=Node,RBAC"
    - "--authentication-config=/etc/kubernetes/authentication.yaml"
    - "--client-ca-file=/etc/kubernetes/pki/client-ca.crt"
    - "--enable-admission-plugins=NodeRestriction,DenyServiceExternalIPs"
    - "--admission-control-config-file=/etc/kubernetes/admission.yaml"
    - "--audit-policy-file=/etc/kubernetes/audit-policy.yaml"
    - "--audit-log-path=/var/log/kubernetes/audit/audit.log"
    - "--audit-log-maxage=30"
    - "--audit-log-maxbackup=10"
    - "--audit-log-maxsize=100"
    - "--encryption-provider-config=/etc/kubernetes/encryption.yaml"
    - "--encryption-provider-config-automatic-reload=true"
    - "--etcd-servers=https://192.0.2.11:12379,https://192.0.2.12:12379,https://192.0.2.13:12379"
    - "--etcd-cafile=/etc/kubernetes/pki/etcd/ca.crt"
    - "--etcd-certfile=/etc/kubernetes/pki/apiserver-etcd-client.crt"
    - "--etcd-keyfile=/etc/kubernetes/pki/apiserver-etcd-client.key"
    - "--kubelet-certificate-authority=/etc/kubernetes/pki/ca.crt"
    - "--kubelet-client-certificate=/etc/kubernetes/pki/apiserver-kubelet-client.crt"
    - "--kubelet-client-key=/etc/kubernetes/pki/apiserver-kubelet-client.key"
    - "--kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname"
    - "--profiling=false"
    - "--proxy-client-cert-file=/etc/kubernetes/pki/front-proxy-client.crt"
    - "--proxy-client-key-file=/etc/kubernetes/pki/front-proxy-client.key"
    - "--requestheader-allowed-names=front-proxy-client"
    - "--requestheader-client-ca-file=/etc/kubernetes/pki/front-proxy-ca.crt"
    - "--requestheader-extra-headers-prefix=X-Remote-Extra-"
    - "--requestheader-group-headers=X-Remote-Group"
    - "--requestheader-username-headers=X-Remote-User"
    - "--service-account-issuer=https://kubernetes.default.svc.cluster.local"
    - "--service-account-jwks-uri=https://198.51.100.10:6443/openid/v1/jwks"
    - "--service-account-key-file=/etc/kubernetes/pki/sa.pub"
    - "--service-account-signing-key-file=/etc/kubernetes/pki/sa.key"
    - "--service-account-extend-token-expiration=false"
    - "--service-cluster-ip-range=10.100.0.0/16"
    - "--tls-cert-file=/etc/kubernetes/pki/apiserver.crt"
    - "--tls-private-key-file=/etc/kubernetes/pki/apiserver.key"
    - "--tls-min-version=VersionTLS12"
    - "--tls-cipher-suites=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256"
    - "--shutdown-delay-duration=12s"
    - "--shutdown-send-retry-after=true"
    resources:
      requests:
        cpu: 250m
    startupProbe:
      httpGet:
        host: 192.0.2.11
        path: /livez
        port: 6443
        scheme: HTTPS
      periodSeconds: 1
      timeoutSeconds: 15
      failureThreshold: 300
    livenessProbe:
      httpGet:
        host: 192.0.2.11
        path: /livez
        port: 6443
        scheme: HTTPS
      periodSeconds: 10
      timeoutSeconds: 15
      failureThreshold: 8
    readinessProbe:
      httpGet:
        host: 192.0.2.11
        path: /readyz
        port: 6443
        scheme: HTTPS
      periodSeconds: 1
      timeoutSeconds: 15
      failureThreshold: 3
    volumeMounts:
    - name: host-1
      mountPath: /etc/kubernetes/pki
      readOnly: true
    - name: host-2
      mountPath: /var/log/kubernetes/audit
    - name: host-3
      mountPath: /etc/kubernetes/authentication.yaml
      readOnly: true
    - name: host-4
      mountPath: /etc/kubernetes/encryption.yaml
      readOnly: true
    - name: host-5
      mountPath: /etc/kubernetes/audit-policy.yaml
      readOnly: true
    - name: host-6
      mountPath: /etc/kubernetes/admission.yaml
      readOnly: true
  volumes:
  - name: host-1
    hostPath:
      path: /etc/kubernetes/pki
      type: Directory
  - name: host-2
    hostPath:
      path: /var/log/kubernetes/audit
      type: DirectoryOrCreate
  - name: host-3
    hostPath:
      path: /etc/kubernetes/authentication.yaml
      type: File
  - name: host-4
    hostPath:
      path: /etc/kubernetes/encryption.yaml
      type: File
  - name: host-5
    hostPath:
      path: /etc/kubernetes/audit-policy.yaml
      type: File
  - name: host-6
    hostPath:
      path: /etc/kubernetes/admission.yaml
      type: File
