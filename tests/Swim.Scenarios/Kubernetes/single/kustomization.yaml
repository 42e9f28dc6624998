# The shop with one replica, whose seed is the virtual address of an ordinary Service.
resources:
  - ../shop
replicas:
  - { name: web, count: 1 }
patches:
  - target: { kind: Service, name: web-swim }
    patch: |
      - { op: remove, path: /spec/clusterIP }
      - { op: add, path: /spec/ports/-, value: { name: udp-swim, port: 7946, protocol: UDP } }
  # A pod cannot tell whether such an address hides other pods, so a single pod starts only with a time limit.
  - target: { kind: Deployment, name: web }
    patch: |
      - { op: add, path: /spec/template/spec/containers/0/env/-, value: { name: Swim__AloneAfter, value: 30s } }
