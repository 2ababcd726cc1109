apiVersion: v1
kind: Config
clusters:
- name: demo
  cluster:
    certificate-authority-data: dGhlIGF1dGhvcml0eQo=
    server: https://198.51.100.10:6443
users:
- name: kubernetes-admin
  user:
    client-certificate-data: dGhlIGNlcnRpZmljYXRlCg==
    client-key-data: dGhlIGtleQo=
contexts:
- name: kubernetes-admin@demo
  context:
    cluster: demo
    user: kubernetes-admin
current-context: kubernetes-admin@demo
