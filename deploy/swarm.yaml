# The shop as a stack of Docker Swarm. README.md says how to deploy it, and docs/addresses.md explains the settings.
version: "3.8"

services:
  web:
    image: ${SHOP_IMAGE:?Name the image of the shop}
    deploy:
      replicas: 3
      # The name of the service resolves to its tasks, and not to a virtual address.
      endpoint_mode: dnsrr
      # One task is replaced at a time, and its successor has joined before the next task stops.
      update_config:
        parallelism: 1
        order: start-first
        delay: 10s
        monitor: 10s
        failure_action: rollback
    # It covers the host's ShutdownTimeout, and five times LeaveTimeout.
    stop_grace_period: 40s
    # Swarm lists a task in DNS only when it is healthy, so with a health check the first tasks would find no seed.
    healthcheck:
      disable: true
    environment:
      Swim__Bind: ":7946"
      # A task also has an address on its node's bridge, which other tasks cannot reach. This is the subnet below.
      Swim__Advertise: 10.0.46.0/24
      Swim__Seeds__0: tasks.web:7946
      # Give each environment its own name, and its own key.
      Swim__ClusterName: shop-production
      Swim__KeysFile: /run/secrets/swim.keys
      Swim__Encryption: Required
      # The shop takes a visitor's address from nginx. Publish no port of the tasks, or a visitor could choose that address.
      ASPNETCORE_FORWARDEDHEADERS_ENABLED: "true"
      # The dashboard stays closed unless your environment has this variable.
      SWIM_CONTROL_TOKEN:
    secrets: [swim.keys]
    # Each node has its own volumes, and a task can start on any node. So on several nodes, give both volumes a driver that shares them.
    volumes:
      - logins:/var/lib/shop/logins
      - store:/var/lib/shop/store

  proxy:
    image: ${NGINX_IMAGE:-nginx:stable}
    deploy:
      mode: global
      endpoint_mode: dnsrr
    ports:
      - { target: 8080, published: 8080, mode: host }
    configs:
      - { source: nginx.conf, target: /etc/nginx/nginx.conf }

networks:
  default:
    ipam:
      config:
        - subnet: 10.0.46.0/24

# Swarm cannot change a config or a secret, so raise the number in its name whenever its file changes.
configs:
  nginx.conf:
    name: shop-nginx-3
    file: nginx.conf

secrets:
  swim.keys:
    name: shop-keys-1
    file: secrets/swim.keys

volumes:
  logins:
  store:
