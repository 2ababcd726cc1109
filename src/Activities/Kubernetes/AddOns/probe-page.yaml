# A known page behind the ingress controller. CoreDNS answers "OK" there, so the page needs no pod of its own.
apiVersion: v1
kind: Service
metadata: {name: masterplan-probe, namespace: kube-system}
spec:
  selector: {k8s-app: kube-dns}
  ports:
  - {name: http, port: 8080, protocol: TCP, targetPort: 8080}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: masterplan-probe, namespace: kube-system}
spec:
  ingressClassName: "{{class}}"
  rules:
  - host: probe.masterplan.invalid
    http:
      paths:
      - path: /health
        pathType: Exact
        backend:
          service:
            name: masterplan-probe
            port: {number: 8080}
