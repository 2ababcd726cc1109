results:
- step: Measure disk
  output: "41%"

cases:
- name: all is well
  expect:
    avoids: [Send report]
- name: one is full and one is down
  results:
  - {step: Measure disk, node: worker-1, output: "93%"}
  - {step: Measure disk, node: worker-2, error: unreachable}
  expect:
    reaches: [Send report]
