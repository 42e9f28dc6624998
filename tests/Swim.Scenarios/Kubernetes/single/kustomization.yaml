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
