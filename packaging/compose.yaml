# Hippocrypt on one machine, each party in a container of its own with its own keys and state:
#   podman-compose --file packaging/compose.yaml --profile federation up   (docker compose takes the same)
# Profiles: `federation` has three hospitals, a blind server and an aggregator; `split` one hospital that trains through
# a blind server; `gpu` is `split` with the host's GPU at the server. A first start makes certificates
# and settings. State and ledgers are volumes: `down` keeps them, `down --volumes` deletes them.
# The profile `serve` answers over HTTPS with a trained model (docs/how-to/serve.md).

x-party: &party
  read_only: true
  tmpfs: [/tmp]  # for temporary copies, and the kernels that GPU drivers compile
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: on-failure  # also until its settings are made
  stop_grace_period: 5m

x-make: &make
  image: hippocrypt
  build: {context: .., dockerfile: packaging/Containerfile, target: hippocrypt}
  user: root
  entrypoint: [/usr/share/hippocrypt/scripts/make_federation, /federation, --state, /var/lib/hippocrypt, --owner, hippocrypt]

x-server: &server
  <<: *party
  image: hippocrypt-server
  build: {context: .., dockerfile: packaging/Containerfile, target: server}

x-aggregator: &aggregator
  <<: *party
  image: hippocrypt-aggregator
  build: {context: .., dockerfile: packaging/Containerfile, target: aggregator}

x-hospital: &hospital
  <<: *party
  image: hippocrypt
  command: [join, /etc/hippocrypt/site.toml]

services:
  make-federation:
    <<: *make
    profiles: [federation]
    command: [--server, "server:8441", --aggregator, "aggregator:8440"]
    volumes:
      - authority:/federation/authority
      - server:/federation/server
      - aggregator:/federation/aggregator
      - st-anna:/federation/st-anna
      - riverside:/federation/riverside
      - northgate:/federation/northgate
  server:
    <<: *server
    profiles: [federation]
    volumes: ["server:/etc/hippocrypt:ro", "server-state:/var/lib/hippocrypt"]
  aggregator:
    <<: *aggregator
    profiles: [federation]
    volumes: ["aggregator:/etc/hippocrypt:ro", "aggregator-state:/var/lib/hippocrypt"]
  st-anna:
    <<: *hospital
    profiles: [federation]
    entrypoint: [guard_state, st-anna, hippocrypt]
    volumes: ["st-anna:/etc/hippocrypt:ro", "st-anna-state:/var/lib/hippocrypt", "started:/var/lib/hippocrypt-started"]
  riverside:
    <<: *hospital
    profiles: [federation]
    entrypoint: [guard_state, riverside, hippocrypt]
    volumes: ["riverside:/etc/hippocrypt:ro", "riverside-state:/var/lib/hippocrypt", "started:/var/lib/hippocrypt-started"]
  northgate:
    <<: *hospital
    profiles: [federation]
    entrypoint: [guard_state, northgate, hippocrypt]
    volumes: ["northgate:/etc/hippocrypt:ro", "northgate-state:/var/lib/hippocrypt", "started:/var/lib/hippocrypt-started"]

  make-split:
    <<: *make
    profiles: [split]
    command: [--example, train_one_hospital, --server, "blind-server:8441", --aggregator, "client-aggregator:8440"]
    volumes:
      - split-authority:/federation/authority
      - blind-server:/federation/server
      - client-aggregator:/federation/aggregator
      - client:/federation/st-anna
  blind-server:
    <<: *server
    profiles: [split]
    volumes: ["blind-server:/etc/hippocrypt:ro", "blind-server-state:/var/lib/hippocrypt"]
  client-aggregator:
    <<: *aggregator
    profiles: [split]
    volumes: ["client-aggregator:/etc/hippocrypt:ro", "client-aggregator-state:/var/lib/hippocrypt"]
  client:
    <<: *hospital
    profiles: [split]
    entrypoint: [guard_state, client, hippocrypt]
    volumes: ["client:/etc/hippocrypt:ro", "client-state:/var/lib/hippocrypt", "started:/var/lib/hippocrypt-started"]

  make-gpu:
    <<: *make
    profiles: [gpu]
    command: [--example, train_one_hospital, --device, gpu,
              --server, "gpu-server:8441", --aggregator, "gpu-aggregator:8440"]
    volumes:
      - gpu-authority:/federation/authority
      - gpu-server:/federation/server
      - gpu-aggregator:/federation/aggregator
      - gpu-client:/federation/st-anna
  gpu-server:
    <<: *party
    profiles: [gpu]
    image: hippocrypt-server-gpu
    build:
      context: ..
      dockerfile: packaging/Containerfile
      target: server
      args: {DEBIAN: "13", OPENCL_DRIVER: "${OPENCL_DRIVER:-}"}  # 13 has the newer drivers.
    devices: ["${GPU_DEVICE:-nvidia.com/gpu=all}"]
    group_add: ["${GPU_GROUP:-video}"]
    volumes: ["gpu-server:/etc/hippocrypt:ro", "gpu-server-state:/var/lib/hippocrypt"]
  gpu-aggregator:
    <<: *aggregator
    profiles: [gpu]
    volumes: ["gpu-aggregator:/etc/hippocrypt:ro", "gpu-aggregator-state:/var/lib/hippocrypt"]
  gpu-client:
    <<: *hospital
    profiles: [gpu]
    entrypoint: [guard_state, gpu-client, hippocrypt]
    volumes:
      - gpu-client:/etc/hippocrypt:ro
      - gpu-client-state:/var/lib/hippocrypt
      - started:/var/lib/hippocrypt-started

  serve:
    <<: *party
    profiles: [serve]
    image: hippocrypt
    build: {context: .., dockerfile: packaging/Containerfile, target: hippocrypt}
    restart: unless-stopped
    stop_grace_period: 15m
    command: >-
      serve ${SERVE_OPTIONS:---model /srv/model} --address 0.0.0.0 --token-file /var/lib/hippocrypt/token
      --certificate /srv/certificate.pem --key /srv/key.pem
    ports: ["${SERVE_ADDRESS:-127.0.0.1}:8480:8480"]
    healthcheck: {test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/8480"], start_period: 5m}
    volumes: ["${SERVE_FOLDER:-/srv/hippocrypt}:/srv:ro", "serve-state:/var/lib/hippocrypt"]

volumes:
  serve-state:
  started:
  authority:
  server:
  server-state:
  aggregator:
  aggregator-state:
  st-anna:
  st-anna-state:
  riverside:
  riverside-state:
  northgate:
  northgate-state:
  split-authority:
  blind-server:
  blind-server-state:
  client-aggregator:
  client-aggregator-state:
  client:
  client-state:
  gpu-authority:
  gpu-server:
  gpu-server-state:
  gpu-aggregator:
  gpu-aggregator-state:
  gpu-client:
  gpu-client-state:
