apiVersion: apiserver.config.k8s.io/v1
kind: AuthenticationConfiguration
anonymous:
  enabled: true
  conditions:
  - path: /livez
  - path: /readyz
  - path: /healthz
jwt:
- issuer:
    url: 'https://id.example.org'
    audiences:
    - 'kubectl'
  claimMappings:
    username:
      claim: 'email'
      prefix: 'oidc:'
    groups:
      claim: 'groups'
      prefix: 'oidc:'
