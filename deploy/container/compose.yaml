# Three nodes on one machine, for trying things out. See docs/install.md.
name: millrace

x-node: &node
  image: ${MILLRACE_IMAGE:-localhost/millrace} # docs/install.md says how to build it
  init: true
  restart: unless-stopped

services:
  alpha:
    <<: *node
    command: [millrace-node, first, alpha, 172.28.73.11, /join/token]
    networks: {cluster: {ipv4_address: 172.28.73.11}}
    volumes: ["alpha:/var/lib/millrace", "join:/join"]
    ports: ["127.0.0.1:9000:9000", "127.0.0.1:9001:9001"]
  beta:
    <<: *node
    command: [millrace-node, further, beta, 172.28.73.12, /join/token]
    networks: {cluster: {ipv4_address: 172.28.73.12}}
    volumes: ["beta:/var/lib/millrace", "join:/join"]
  gamma:
    <<: *node
    command: [millrace-node, further, gamma, 172.28.73.13, /join/token]
    networks: {cluster: {ipv4_address: 172.28.73.13}}
    volumes: ["gamma:/var/lib/millrace", "join:/join"]

networks:
  cluster:
    ipam:
      config: [{subnet: 172.28.73.0/24}]

volumes:
  alpha:
  beta:
  gamma:
  join:
