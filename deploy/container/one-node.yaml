services:
  millrace:
    image: ${MILLRACE_IMAGE:-localhost/millrace} # docs/install.md says how to build it
    environment:
      MILLRACE_ROOT_USER: admin
      MILLRACE_ROOT_PASSWORD: ${MILLRACE_ROOT_PASSWORD:?choose a password}
      MILLRACE_DEFAULT_BUCKETS: uploads
    ports: ["127.0.0.1:9000:9000", "127.0.0.1:9001:9001"]
    volumes: ["data:/var/lib/millrace"]
volumes: {data: {}}
