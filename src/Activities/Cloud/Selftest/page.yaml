apiVersion: v1
kind: Namespace
metadata: {name: selftest}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: page, namespace: selftest}
spec:
  selector:
    matchLabels: {app: page}
  template:
    metadata:
      labels: {app: page}
    spec:
      terminationGracePeriodSeconds: 5
      containers:
        - name: page
          image: "{{image}}"
          command:
            - sh
            - -c
            - >-
              (echo global; echo maxconn 200; echo frontend page; echo mode http; echo timeout client 30s; echo bind :8080;
              echo 'http-request return content-type text/plain string {{text}}') >/tmp/page.cfg;
              exec haproxy -W -db -f /tmp/page.cfg
          readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 2}
---
apiVersion: v1
kind: Service
metadata: {name: page, namespace: selftest}
spec:
  selector: {app: page}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: page, namespace: selftest}
spec:
  rules:
    - host: selftest.example.org
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: page, port: {number: 80}}}}
