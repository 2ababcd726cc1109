apiVersion: audit.k8s.io/v1
kind: Policy
omitStages:
- RequestReceived
rules:
# First, for nodes' reads are left out below.
- level: Metadata
  resources:
  - group: ""
    resources:
    - secrets
- level: None
  nonResourceURLs:
  - /livez*
  - /readyz*
  - /healthz*
  - /version
- level: None
  users:
  - system:kube-proxy
  verbs:
  - watch
- level: None
  userGroups:
  - system:nodes
  verbs:
  - get
  - list
  - watch
- level: Metadata
  resources:
  - group: ""
    resources:
    - configmaps
    - serviceaccounts/token
  - group: authentication.k8s.io
    resources:
    - tokenreviews
- level: Request
  verbs:
  - create
  - update
  - patch
  - delete
  resources:
  - group: rbac.authorization.k8s.io
  - group: ""
    resources:
    - pods/exec
    - pods/attach
    - pods/portforward
- level: Metadata
