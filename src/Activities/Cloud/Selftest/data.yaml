apiVersion: v1
kind: Namespace
metadata: {name: selftest}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: selftest}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Gi}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: data, namespace: selftest}
spec:
  strategy: {type: Recreate}
  selector:
    matchLabels: {app: data}
  template:
    metadata:
      labels: {app: data}
    spec:
      containers:
        - name: data
          image: "{{image}}"
          volumeMounts: [{name: data, mountPath: /data}]
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: data}
