# SPDX-License-Identifier: Apache-2.0
# Three shards with one replica each, for clients on this computer: redis-cli -c -p 7001
# There is no password, so the ports are published on loopback only. docs/start/install.md has the commands.
name: dunlin

x-dunlin: &dunlin
  image: ${DUNLIN_IMAGE:-dunlin:2.0.0}

x-node: &node
  <<: *dunlin
  restart: unless-stopped
  # The time for the final save.
  stop_grace_period: 60s
  entrypoint:
    - /opt/java/bin/java
    - "@/opt/dunlin/java.options"
    - -XX:+UseSerialGC
    - -Xmx256m
    - dev.dunlin.node.Main
    - --cluster-enabled
    - "yes"
    - --cluster-node-timeout
    - "5000"
    - --appendonly
    - "yes"
    - --protected-mode
    - "no"
    # Clients of this port are sent to the published ports. Other containers use 6379.
    - --external-port
    - "6381"

services:
  node-1:
    <<: *node
    command: --cluster-announce-external 127.0.0.1:7001
    ports: ["127.0.0.1:7001:6381"]
    volumes: ["node-1:/data"]
    networks: { default: { ipv4_address: 172.29.86.11 } }
  node-2:
    <<: *node
    command: --cluster-announce-external 127.0.0.1:7002
    ports: ["127.0.0.1:7002:6381"]
    volumes: ["node-2:/data"]
    networks: { default: { ipv4_address: 172.29.86.12 } }
  node-3:
    <<: *node
    command: --cluster-announce-external 127.0.0.1:7003
    ports: ["127.0.0.1:7003:6381"]
    volumes: ["node-3:/data"]
    networks: { default: { ipv4_address: 172.29.86.13 } }
  node-4:
    <<: *node
    command: --cluster-announce-external 127.0.0.1:7004
    ports: ["127.0.0.1:7004:6381"]
    volumes: ["node-4:/data"]
    networks: { default: { ipv4_address: 172.29.86.14 } }
  node-5:
    <<: *node
    command: --cluster-announce-external 127.0.0.1:7005
    ports: ["127.0.0.1:7005:6381"]
    volumes: ["node-5:/data"]
    networks: { default: { ipv4_address: 172.29.86.15 } }
  node-6:
    <<: *node
    command: --cluster-announce-external 127.0.0.1:7006
    ports: ["127.0.0.1:7006:6381"]
    volumes: ["node-6:/data"]
    networks: { default: { ipv4_address: 172.29.86.16 } }

  control:
    <<: *dunlin
    restart: unless-stopped
    command: >-
      -Xmx128m dev.dunlin.controlplane.Main --listen 0.0.0.0:7000 --data-dir /data --ensure-shards 3 --ensure-replicas 1
      --seeds 172.29.86.11:6379,172.29.86.12:6379,172.29.86.13:6379,172.29.86.14:6379,172.29.86.15:6379,172.29.86.16:6379
    volumes: ["control:/data"]

  # docker compose run --rm clusterctl status
  clusterctl:
    <<: *dunlin
    profiles: [tools]
    entrypoint: [/opt/java/bin/java, "@/opt/dunlin/java.options", -XX:+UseSerialGC, dev.dunlin.cli.ClusterCtl]
    environment: { DUNLIN_SERVER: "control:7000" }

networks:
  # Nodes find each other by address after a restart, so theirs are fixed. Other containers get one of ip_range.
  default:
    ipam:
      config: [{ subnet: 172.29.86.0/24, ip_range: 172.29.86.128/25 }]

volumes:
  node-1:
  node-2:
  node-3:
  node-4:
  node-5:
  node-6:
  control:
