# The add-ons that packages can supply.
addOns:
  ingressElasticIp: true
  metricsServer: false
  networkPolicies: false
  volumes: false
