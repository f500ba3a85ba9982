# Three brokers and an S3 server, for development. There is no authentication. See docs/guides/containers.md.
#   Clients on this machine:     localhost:9092,localhost:9093,localhost:9094
#   Clients in other containers: broker-1:19092,broker-2:19092,broker-3:19092 on the network freshet_default
#   Console:                     http://localhost:8080
#   Schema registry:             http://localhost:8080/registry, or http://broker-1:8080/registry in other containers
name: freshet

x-settings: &settings
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: broker-1:19093,broker-2:19093,broker-3:19093
  KAFKA_LISTENERS: HOST://:9092,INTERNAL://:19092,CONTROLLER://:19093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  FRESHET_STORAGE_URI: s3://freshet?endpoint=http://s3:8333&region=us-east-1&pathStyle=true
  FRESHET_HTTP_LISTENER: ":8080"
  FRESHET_MEMORY_LIMIT: ${FRESHET_MEMORY_LIMIT:-1Gi}
  AWS_ACCESS_KEY_ID: freshet
  AWS_SECRET_ACCESS_KEY: freshet-secret
  AWS_EC2_METADATA_DISABLED: "true"

x-broker: &broker
  image: ${FRESHET_IMAGE:-localhost/freshet:latest}
  # A new volume takes the default, the replicated WAL. One from release 0.5.0 or earlier keeps the S3 WAL.
  command:
    - sh
    - -ec
    - |
      [ -e meta.properties ] || { mkdir -p wal; touch wal/default; }
      [ -e wal/default ] || export FRESHET_WAL_LANES="$${FRESHET_WAL_LANES:-s3}" FRESHET_WAL_LANE="$${FRESHET_WAL_LANE:-s3}"
      exec freshet server --from-env --format-if-empty
  depends_on:
    bucket: {condition: service_completed_successfully}
  read_only: true
  tmpfs: ["/tmp:noexec,mode=1777"]
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  restart: on-failure
  stop_grace_period: 60s
  healthcheck:
    test: freshet-ready
    interval: 3s
    timeout: 6s
    retries: 5
    start_period: 3m

services:
  broker-1:
    <<: *broker
    hostname: broker-1
    environment:
      <<: *settings
      KAFKA_NODE_ID: "1"
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9092,INTERNAL://broker-1:19092,CONTROLLER://broker-1:19093
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:8080:8080"]
    volumes: ["broker-1:/var/lib/freshet"]

  broker-2:
    <<: *broker
    hostname: broker-2
    environment:
      <<: *settings
      KAFKA_NODE_ID: "2"
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9093,INTERNAL://broker-2:19092,CONTROLLER://broker-2:19093
    ports: ["127.0.0.1:9093:9092", "127.0.0.1:8081:8080"]
    volumes: ["broker-2:/var/lib/freshet"]

  broker-3:
    <<: *broker
    hostname: broker-3
    environment:
      <<: *settings
      KAFKA_NODE_ID: "3"
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9094,INTERNAL://broker-3:19092,CONTROLLER://broker-3:19093
    ports: ["127.0.0.1:9094:9092", "127.0.0.1:8082:8080"]
    volumes: ["broker-3:/var/lib/freshet"]

  s3:
    image: &s3-image ${S3_IMAGE:-chrislusf/seaweedfs:4.18}
    entrypoint: [weed]
    command: [server, -s3, -dir=/data, -ip=s3, -ip.bind=0.0.0.0, -master.telemetry=false, -master.volumeSizeLimitMB=1024,
              -volume.max=100, -volume.preStopSeconds=0]
    environment:
      AWS_ACCESS_KEY_ID: freshet
      AWS_SECRET_ACCESS_KEY: freshet-secret
    volumes: ["s3:/data"]
    restart: on-failure
    stop_grace_period: 30s
    healthcheck:
      test: wget -q -O /dev/null http://127.0.0.1:8333/healthz
      interval: 3s
      timeout: 6s
      retries: 5
      start_period: 2m

  # Creates the bucket unless it exists, and exits.
  bucket:
    image: *s3-image
    depends_on:
      s3: {condition: service_healthy}
    entrypoint: [sh, -ec]
    command:
      - |
        run() { echo "$$1" | weed shell -master=s3:9333; }
        exists() { run s3.bucket.list | grep -qw freshet; }
        exists || { run 's3.bucket.create -name freshet'; exists; }

volumes:
  broker-1:
  broker-2:
  broker-3:
  s3:
