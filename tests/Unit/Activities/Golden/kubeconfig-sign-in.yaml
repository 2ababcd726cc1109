apiVersion: v1
kind: Config
clusters:
- name: demo
  cluster:
    certificate-authority-data: dGhlIGF1dGhvcml0eQo=
    server: https://198.51.100.10:6443
users:
- name: oidc
  user:
    exec:
      apiVersion: client.authentication.k8s.io/v1
      command: kubectl
      args: [oidc-login, get-token, '--oidc-issuer-url=https://id.example.org', '--oidc-client-id=kubectl', --oidc-extra-scope=email, --oidc-extra-scope=groups]
      interactiveMode: IfAvailable
contexts:
- name: oidc@demo
  context:
    cluster: demo
    user: oidc
current-context: oidc@demo
