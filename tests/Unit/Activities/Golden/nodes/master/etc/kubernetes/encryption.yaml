apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources:
  - secrets
  providers:
  - secretbox:
      keys:
      - name: key1
        secret: dGhlIGVuY3J5cHRpb24ga2V5IG9mIHRlc3RzIDMyIQ==
  - identity: {}
