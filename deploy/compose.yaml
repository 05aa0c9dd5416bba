# Two Tomcats with their sidecars, behind nginx at http://localhost:8080. Build the images of
# Dockerfile and tomcat/Dockerfile, and make the keys in this directory:
#   mkdir -m 700 keys
#   for name in secret id-key redis-password tomcat-key; do openssl rand -hex 32 > keys/$name; done
#   chmod 644 keys/*    # for the containers' user; the directory keeps others out
# With a new image, `docker compose up -d` stops both Tomcats at once. Replace one at a time, with
# --no-deps: docs/guides/CONTAINERS.md has the loops.
name: shop

# The checks ask with bash, because the sidecar's image has no curl.
x-checked: &checked
  interval: 2s
  timeout: 5s
  start_period: 5m

x-locked: &locked
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped

x-settings: &settings
  SESSION_MESH_LISTEN_PORT: "7946"
  SESSION_MESH_SEEDS: machine-1:7946,machine-2:7946
  SESSION_MESH_SECRET_FILE: /run/secrets/secret
  SESSION_MESH_ID_KEY_FILE: /run/secrets/id-key
  SESSION_MESH_REDIS_PASSWORD_FILE: /run/secrets/redis-password
  SESSION_MESH_STORAGE_DATA_DIR: /data/sessions
  # On loopback, for the health check.
  SESSION_MESH_ADMIN_PORT: "9464"

# Holds the network that a Tomcat and its sidecar share, so that either of them can restart.
# Its image is none that a deploy changes, because nginx looks up the address only once.
x-machine: &machine
  <<: *locked
  image: debian:13-slim
  user: "10001"
  entrypoint: [sleep, infinity]
  init: true

x-sidecar: &sidecar
  <<: *locked
  image: registry.example.org/session-mesh:0.22.0
  secrets: [secret, id-key, redis-password]
  tmpfs: [/tmp]
  stop_grace_period: 35s
  healthcheck:
    <<: *checked
    test: >-
      bash -c 'exec 3<>/dev/tcp/127.0.0.1/9464
      && printf "GET /readyz HTTP/1.0\r\nHost: localhost\r\n\r\n" >&3
      && head -1 <&3 | grep -w 200'

x-tomcat: &tomcat
  <<: *locked
  image: registry.example.org/shop:1
  secrets:
    - { source: tomcat-key, target: /run/keys/tomcat-key }
    - { source: redis-password, target: /run/keys/redis-password }
  tmpfs:
    - /tmp
    - /usr/local/tomcat/logs:mode=1777
    - /usr/local/tomcat/temp:mode=1777
    - /usr/local/tomcat/work:mode=1777
  stop_grace_period: 35s
  healthcheck:
    <<: *checked
    test: >-
      bash -c 'exec 3<>/dev/tcp/127.0.0.1/8080
      && printf "GET /META-INF/session-mesh/ready HTTP/1.0\r\nHost: localhost\r\n\r\n" >&3
      && head -1 <&3 | grep -w 200'

services:
  machine-1: *machine
  machine-2: *machine
  sidecar-1:
    <<: *sidecar
    environment:
      <<: *settings
      SESSION_MESH_NODE: sidecar-1
      SESSION_MESH_LISTEN_HOST: 0.0.0.0
      SESSION_MESH_ADVERTISE: machine-1:7946
    network_mode: service:machine-1
    volumes: ["data-1:/data"]
  sidecar-2:
    <<: *sidecar
    environment:
      <<: *settings
      SESSION_MESH_NODE: sidecar-2
      SESSION_MESH_LISTEN_HOST: 0.0.0.0
      SESSION_MESH_ADVERTISE: machine-2:7946
    network_mode: service:machine-2
    volumes: ["data-2:/data"]
  tomcat-1:
    <<: *tomcat
    network_mode: service:machine-1
    depends_on: [sidecar-1]
  tomcat-2:
    <<: *tomcat
    network_mode: service:machine-2
    depends_on: [sidecar-2]
  balancer:
    <<: *locked
    image: nginxinc/nginx-unprivileged:stable
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["./nginx.conf:/etc/nginx/conf.d/default.conf:ro"]
    tmpfs: [/tmp]
    depends_on:
      machine-1: { condition: service_started, restart: true }
      machine-2: { condition: service_started, restart: true }

secrets:
  secret: { file: keys/secret }
  id-key: { file: keys/id-key }
  redis-password: { file: keys/redis-password }
  tomcat-key: { file: keys/tomcat-key }

volumes:
  data-1:
  data-2:
