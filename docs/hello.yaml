# A page for the lab. It uses the image of haproxy, which every node has.
apiVersion: apps/v1
kind: Deployment
metadata: {name: hello}
spec:
  selector:
    matchLabels: {app: hello}
  template:
    metadata:
      labels: {app: hello}
    spec:
      containers:
        - name: hello
          image: docker.io/library/haproxy:3.2.31-alpine
          command:
            - sh
            - -c
            - >-
              (echo global; echo maxconn 200; echo frontend page; echo mode http; echo timeout client 30s; echo bind :8080;
              echo 'http-request return content-type text/plain string Hello') >/tmp/hello.cfg;
              exec haproxy -W -db -f /tmp/hello.cfg
          readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 2}
          # The controller needs a moment to notice that a pod leaves.
          lifecycle: {preStop: {sleep: {seconds: 5}}}
---
apiVersion: v1
kind: Service
metadata: {name: hello}
spec:
  selector: {app: hello}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: hello}
spec:
  rules:
    - host: hello.example.org
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: hello, port: {number: 80}}}}
