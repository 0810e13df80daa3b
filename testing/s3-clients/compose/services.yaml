# Services as Compose files for MinIO have them, without their image. run.py starts each with Millrace's image.
#
#   x-files     files beside the Compose file
#   x-init      what an init container runs, with MinIO's own mc. `s3` is an alias with the root key
#   x-again     the same, after the container was removed and made again
#   x-url       of S3, unless it is http://minio:9000
#   x-key       the root key, unless it is admin:password
#   x-store     the home, below the folder of the Compose file, unless it is data/.millrace
#   x-says      texts in the output of the container
#   x-refused   the container must fail
#
# `environment` is that of `usual`, and `volumes` is ./data:/data, unless the service has its own.
services:
  usual:
    command: server /data --console-address ":9001"
    environment: {MINIO_ROOT_USER: admin, MINIO_ROOT_PASSWORD: password}
    healthcheck: {test: [CMD, mc, ready, local]}
    x-init: |
      mc mb --ignore-existing s3/photos
      echo kept | mc pipe --attr x-amz-acl=public-read s3/photos/a
      fails curl -f http://minio:9000/photos/a
      mc anonymous set download s3/photos
      curl -fi 'http://minio:9000/photos/a?versionId=null&response-content-disposition=attachment' | grep -i attachment
      curl -fi -X OPTIONS -H 'Origin: http://app' -H 'Access-Control-Request-Method: PUT' http://minio:9000/photos/b | grep http://app
      curl -f -H 'Host: minio.localhost' http://minio:9000/photos/a
      echo gone | mc pipe s3/photos/b
      mc rm --force --purge s3/photos/b
      mc version enable s3/photos
      mc ilm rule add --noncurrent-expire-newer 2 s3/photos
      mc ilm rule export s3/photos | grep '"NewerNoncurrentVersions":2'
      curl -fL http://localhost:9001 > /dev/null
    x-again: |
      test "$(mc ls s3/photos | wc -l) $(mc cat s3/photos/a)" = '1 kept'
      millrace ls photos | grep a

  users:
    command: [server, --console-address, ':9090', /data]
    healthcheck: {test: [CMD, curl, -f, 'http://localhost:9000/minio/health/live']}
    x-files:
      app.json: '{"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": ["s3:*"], "Resource": ["arn:aws:s3:::app/*"]}]}'
    volumes: ['./data:/data', './app.json:/app.json:ro']
    x-init: |
      export MC_HOST_app=http://App_1:app-secret@minio:9000 MC_HOST_key=http://SERVICE:key-secret@minio:9000
      mc admin info s3 | grep Uptime
      mc mb s3/app s3/minio
      echo text | mc pipe s3/app/a
      mc admin user add s3 App_1 app-secret
      fails mc cat app/app/a
      mc admin policy create s3 app /app.json
      mc admin policy attach s3 app --user App_1
      mc admin user svcacct add s3 App_1 --access-key SERVICE --secret-key key-secret
      mc admin user add s3 App_1 app-secret
      mc cat app/app/a key/app/a
      fails mc admin user list app
      mc admin user list s3 | grep 'enabled.*App_1.*app'
      mc admin user svcacct list s3 App_1 | grep SERVICE
      mc admin user svcacct info s3 SERVICE
      mc admin policy info s3 app | grep 'app/\*'
      mc admin policy list s3 | grep readwrite
      mc admin user disable s3 App_1
      fails mc cat app/app/a
      fails mc cat key/app/a
      mc admin user enable s3 App_1
      mc admin policy detach s3 app --user App_1
      fails mc cat app/app/a
      mc admin group add s3 Readers App_1
      mc admin policy attach s3 readwrite --group Readers
      mc admin group info s3 Readers | grep App_1
      mc admin user info s3 App_1 | grep Readers
      mc cat app/app/a
      (mc admin group disable s3 Readers 2>&1 || true) | grep 'millrace groups'
      mc admin user svcacct rm s3 SERVICE
      fails mc cat key/app/a
      mc admin user remove s3 App_1
      fails mc cat app/app/a
      echo text | mc pipe s3/minio/admin/notes
      test "$(mc find s3/minio)" = s3/minio/admin/notes

  older-variables:
    command: minio server /export
    environment: [MINIO_ACCESS_KEY=admin, MINIO_SECRET_KEY=password, MINIO_BROWSER=off, MINIO_REGION=eu-west-1]
    volumes: ['./data:/export']
    healthcheck: {test: 'wget -q --spider http://localhost:9000/minio/health/ready || exit 1'}
    x-says: ['Ignored: MINIO_REGION', 'The console is off']

  mkdir:
    entrypoint: sh
    command: -c 'mkdir -p /data/uploads /data/logs && /usr/bin/minio server /data --quiet'
    healthcheck: {test: [CMD-SHELL, "timeout 5s bash -c ':> /dev/tcp/127.0.0.1/9000' || exit 1"]}
    x-init: echo text | mc pipe s3/uploads/a && mc ls s3/logs
    x-says: ['Ignored: --quiet']

  other-ports:
    entrypoint: [/usr/bin/docker-entrypoint.sh]
    command: server --address 0.0.0.0:9001 /mnt/data{1...2}
    volumes: ['./data:/mnt/data1']
    healthcheck: {test: 'mc alias set me http://localhost:9001 admin password && mc ready me && mc admin info me'}
    x-url: http://minio:9001
    x-says: [Only /mnt/data1 is used]

  user-and-secrets:
    command: server /data
    user: '1000:1000'
    environment: {MINIO_ROOT_USER_FILE: /run/secrets/user, MINIO_ROOT_PASSWORD_FILE: password}
    x-files: {user: "admin\n", password: "password\n"}
    volumes: ['./data:/data', './user:/run/secrets/user:ro', './password:/run/secrets/password:ro']

  no-variables:
    command: server /data
    environment: {}
    x-key: minioadmin:$(cat /data/.millrace/root-secret)
    x-says: [that file has its generated secret]

  bitnami:
    environment:
      MINIO_ROOT_USER: admin
      MINIO_ROOT_PASSWORD: password
      MINIO_DEFAULT_BUCKETS: pics:public,files:download,closed
      MINIO_API_PORT_NUMBER: '9002'
    volumes: ['./data:/bitnami/minio/data']
    x-url: http://minio:9002
    x-init: |
      curl -f -X PUT -d text http://minio:9002/pics/a
      mc anonymous get s3/pics | grep public
      mc anonymous get s3/files | grep download
      fails curl -f http://minio:9002/closed

  domain-and-webhook:
    command: server
    environment: {MINIO_CONFIG_ENV_FILE: /etc/config.env}
    x-files:
      config.env: |
        # The settings.
        MINIO_ROOT_USER=admin
        export MINIO_ROOT_PASSWORD="password"
        MINIO_VOLUMES="/mnt/data"
        MINIO_DOMAIN=minio
        MINIO_SERVER_URL=http://minio:9000
        MINIO_API_CORS_ALLOW_ORIGIN=https://*.example.org
        MINIO_NOTIFY_WEBHOOK_ENABLE_APP=on
        MINIO_NOTIFY_WEBHOOK_ENDPOINT_APP=http://localhost:8080/hook
    volumes: ['./data:/mnt/data', './config.env:/etc/config.env']
    x-init: |
      mc mb s3/right s3/wrong
      mc anonymous set upload s3/right
      curl -f -X PUT -d text -H 'Host: right.minio:9000' http://minio:9000/wrong/a
      mc cat s3/right/wrong/a
      mc event add s3/right arn:minio:sqs::APP:webhook --event put
      preflight() { curl -f -X OPTIONS -H "Origin: $1" -H 'Access-Control-Request-Method: GET' http://minio:9000/right; }
      preflight https://app.example.org
      fails preflight https://example.com

  script-in-the-server:
    entrypoint:
      - /bin/sh
      - -ec
      - |
        minio server /data &
        until mc config host add me http://localhost:9000 "$MINIO_ROOT_USER" "$MINIO_ROOT_PASSWORD"; do sleep 1; done
        mc mb -p me/site me/site
        mc anonymous set public me/site
        wait
    healthcheck: {test: 'curl -f http://localhost:9000/site && mc ls me/site && mc ls me | grep site'}

  certificates:
    command: server --certs-dir /certs /data
    volumes: ['./data:/data', '../certs:/certs:ro']
    healthcheck: {test: 'curl -f --cacert /certs/public.crt https://minio:9000/minio/health/live'}
    x-url: https://minio:9000

  own-home:
    environment: {MINIO_ROOT_USER: admin, MINIO_ROOT_PASSWORD: password}
    volumes: ['./data:/var/lib/millrace:U']
    user: '9000'
    x-store: data

  without-a-volume:
    environment: {MILLRACE_ROOT_USER: admin, MILLRACE_ROOT_PASSWORD: password}
    volumes: []
    x-store: ''
    x-init: test "$(stat -c %U /var/lib/millrace/home)" = millrace && millrace health

  data-of-minio:
    command: server /data
    x-files: {data/.minio.sys/format.json: '{}'}
    x-refused: true
    x-says: [millrace import s3]

  several-machines:
    command: server http://minio{1...4}/data{1...2}
    x-refused: true
    x-says: [docs/cluster.md]
