# compose.yaml publishes nginx only on loopback, and the test's visitors come from other addresses.
services:
  proxy:
    ports: ["192.0.2.1:8080:8080"]
