# Runs the Compose files through Podman's API. Debian 12's podman-compose ignores fixed addresses.
dependencies:
  - docker-compose=2
