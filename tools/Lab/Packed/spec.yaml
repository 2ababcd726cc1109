# The add-ons that packages can supply.
addOns:
  ingress: traefik
  ingressElasticIp: true
  metricsServer: false
  networkPolicies: false
  volumes: false
