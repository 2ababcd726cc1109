# Traefik runs in the network of each worker, on the ports to which the worker's haproxy connects.
# It believes a PROXY header only from the node's own address, which no ordinary pod has.
apiVersion: v1
kind: Namespace
metadata:
  name: masterplan-traefik
  labels: {pod-security.kubernetes.io/enforce: privileged, pod-security.kubernetes.io/warn: privileged}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: traefik
  namespace: masterplan-traefik
  labels: {app: traefik}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: masterplan-traefik}
rules:
- apiGroups: [""]
  resources: [configmaps, namespaces, nodes, secrets, services]
  verbs: [get, list, watch]
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [get, list, watch]
- apiGroups: [networking.k8s.io]
  resources: [ingresses, ingressclasses]
  verbs: [get, list, watch]
- apiGroups: [networking.k8s.io]
  resources: [ingresses/status]
  verbs: [update]
- apiGroups: [gateway.networking.k8s.io]
  resources: [backendtlspolicies, gatewayclasses, gateways, grpcroutes, httproutes, listenersets, referencegrants, tcproutes, tlsroutes]
  verbs: [get, list, watch]
- apiGroups: [gateway.networking.k8s.io]
  resources:
    [backendtlspolicies/status, gatewayclasses/status, gateways/status, grpcroutes/status, httproutes/status, listenersets/status,
     tcproutes/status, tlsroutes/status]
  verbs: [update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: masterplan-traefik}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: masterplan-traefik}
subjects:
- {kind: ServiceAccount, name: traefik, namespace: masterplan-traefik}
---
# Below the critical classes, so that a node which shuts down ends Traefik before haproxy.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: masterplan-traefik}
value: 1000000000
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: traefik
  annotations: {ingressclass.kubernetes.io/is-default-class: "true"}
spec: {controller: traefik.io/ingress-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: traefik}
spec: {controllerName: traefik.io/gateway-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public, namespace: masterplan-traefik}
spec:
  gatewayClassName: traefik
  listeners:
  - name: http
    protocol: HTTP
    port: 30080
    allowedRoutes:
      namespaces: {from: All}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: traefik, namespace: masterplan-traefik}
data:
  health.yaml: |
    http:
      routers:
        health: {rule: "Path(`{{healthPath}}`)", entryPoints: [web], service: ping@internal, priority: 2000000000}
  redirect.yaml: |
    http:
      middlewares:
        redirect-to-https:
          redirectRegex: {regex: '{{redirected}}', replacement: 'https://${1}${2}', permanent: true}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: traefik, namespace: masterplan-traefik}
spec:
  # The elastic IP needs two checks to use a worker again.
  minReadySeconds: 15
  selector:
    matchLabels: {app: traefik}
  template:
    metadata:
      labels: {app: traefik}
    spec:
      serviceAccountName: traefik
      priorityClassName: masterplan-traefik
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      nodeSelector: {node-role.kubernetes.io/worker: ""}
      tolerations: [{operator: Exists}]
      containers:
      - name: traefik
        image: "{{images.traefik}}"
        imagePullPolicy: IfNotPresent
        args:
        - --entrypoints.web.address=:30080
        - --entrypoints.web.proxyprotocol.trustedips=$(NODE_IP)
        - --entrypoints.websecure.address=:30443
        - --entrypoints.websecure.proxyprotocol.trustedips=$(NODE_IP)
        - --entrypoints.websecure.http.tls=true
        # After SIGTERM, it fails the health check and keeps serving until the elastic IP has noticed.
        - --entrypoints.web.transport.lifecycle.requestacceptgracetimeout=15s
        - --entrypoints.websecure.transport.lifecycle.requestacceptgracetimeout=15s
        - --ping.manualrouting=true
        - --providers.file.directory=/etc/masterplan
        - --providers.kubernetesingress=true
        - --providers.kubernetesgateway=true
        # By default, a pod that has ended gets requests for two more seconds.
        - --providers.providersthrottleduration=100ms
        - --log.nocolor=true
        - --global.checknewversion=false
        - --global.sendanonymoususage=false
        env:
        - name: NODE_IP
          valueFrom:
            fieldRef: {fieldPath: status.hostIP}
        resources:
          requests: {cpu: 50m, memory: 96Mi}
        readinessProbe:
          # At the node's address, NGINX may have this port.
          httpGet: {host: 127.0.0.1, port: 30080, path: "{{healthPath}}"}
          initialDelaySeconds: 3
          periodSeconds: 2
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          runAsNonRoot: true
          runAsUser: 65532
          seccompProfile: {type: RuntimeDefault}
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: routes, mountPath: /etc/masterplan, readOnly: true}
      volumes:
      - name: routes
        configMap: {name: traefik}
---
# Keeps other Services from taking Traefik's ports. The label makes kube-proxy ignore it.
apiVersion: v1
kind: Service
metadata:
  name: ports
  namespace: masterplan-traefik
  labels: {service.kubernetes.io/service-proxy-name: none}
spec:
  type: NodePort
  ports:
  - {name: http, port: 80, protocol: TCP, nodePort: 30080}
  - {name: https, port: 443, protocol: TCP, nodePort: 30443}
---
# Traefik cannot tell which of its routes have TLS, so the API server marks these Ingresses.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: masterplan-redirect-to-https}
spec:
  failurePolicy: Fail
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules:
    - {apiGroups: [networking.k8s.io], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [ingresses], scope: "*"}
  variables:
  - {name: key, expression: "'traefik.ingress.kubernetes.io/router.middlewares'"}
  - {name: redirect, expression: "'redirect-to-https@file'"}
  - {name: current, expression: "object.metadata.?annotations[?variables.key].orValue('')"}
  - {name: hasTls, expression: "has(object.spec.tls) && size(object.spec.tls) > 0"}
  mutations:
  - patchType: ApplyConfiguration
    applyConfiguration:
      expression: >-
        variables.hasTls && variables.current == ''
        ? Object{metadata: Object.metadata{annotations: {string(variables.key): string(variables.redirect)} } }
        : Object{}
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        !variables.hasTls && variables.current == variables.redirect
        ? [JSONPatch{op: 'remove', path: '/metadata/annotations/' + jsonpatch.escapeKey(variables.key)}]
        : []
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: masterplan-redirect-to-https}
spec: {policyName: masterplan-redirect-to-https}
