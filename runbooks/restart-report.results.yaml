results:
- step: Get all pods
  objects:
  - metadata: {name: web-1, namespace: shop}
    status: {containerStatuses: [{restartCount: 0}]}

cases:
- name: all is quiet
  expect:
    avoids: [Send report]
- name: a pod crashes
  results:
  - step: Get all pods
    objects:
    - metadata: {name: web-1, namespace: shop}
      status: {containerStatuses: [{restartCount: 12}]}
  expect:
    reaches: [Send report]
- name: a cluster is down
  results:
  - {step: Get all pods, error: unreachable}
  expect:
    reaches: [Send report]
