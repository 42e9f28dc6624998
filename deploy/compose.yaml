# The shop as three replicas behind nginx. README.md says how to make the key and start it.
name: shop

services:
  web:
    build:
      context: ..
      dockerfile: deploy/shop.Dockerfile
      # These come from your environment if they are set there.
      args: [SDK_IMAGE, RUNTIME_IMAGE]
    deploy:
      replicas: 3
    restart: unless-stopped
    # It covers the host's ShutdownTimeout, and five times LeaveTimeout.
    stop_grace_period: 40s
    environment:
      Swim__Bind: ":7946"
      # The name of the service resolves to the addresses of all its containers, healthy or not.
      Swim__Seeds__0: web:7946
      # Give each environment its own name, and its own key.
      Swim__ClusterName: shop-production
      Swim__KeysFile: /run/secrets/swim.keys
      Swim__Encryption: Required
      # The shop takes a visitor's address from nginx. Publish no port of the replicas, or a visitor could choose that address.
      ASPNETCORE_FORWARDEDHEADERS_ENABLED: "true"
      # The dashboard stays closed unless your environment has this variable.
      SWIM_CONTROL_TOKEN:
    secrets: [swim.keys]
    volumes:
      # Compose replaces all replicas together, so logins survive a new version only on a volume.
      - logins:/var/lib/shop/logins
      # This volume stands in for your database.
      - store:/var/lib/shop/store
    # A container is healthy when it has joined the cluster. Microsoft's image has bash, but no curl.
    healthcheck:
      test:
        - CMD
        - bash
        - -c
        - exec 3<>/dev/tcp/127.0.0.1/8080 && printf 'GET /ready HTTP/1.0\r\n\r\n' >&3 && read -r _ status _ <&3 && ((status == 200))
      interval: 2s
      timeout: 2s
      start_period: 60s

  proxy:
    image: ${NGINX_IMAGE:-nginx:stable}
    restart: unless-stopped
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro"]

secrets:
  swim.keys:
    file: secrets/swim.keys

volumes:
  logins:
  store:
