services:
  millrace:
    image: ${MILLRACE_IMAGE:-localhost/millrace} # docs/install.md says how to build it
    # The ports are published on the host's loopback only, and such requests arrive from the bridge's address.
    command: millrace up --set api.host=0.0.0.0 --set api.plain-http=on
    environment:
      MILLRACE_ROOT_USER: admin
      MILLRACE_ROOT_PASSWORD: ${MILLRACE_ROOT_PASSWORD:?choose a password}
      MILLRACE_DEFAULT_BUCKETS: uploads
    ports: ["127.0.0.1:9000:9000", "127.0.0.1:9001:9001"]
    volumes: ["data:/var/lib/millrace"]
volumes: {data: {}}
