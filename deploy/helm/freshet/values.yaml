# docs/guides/kubernetes.md explains these values. Only storage.uri is required.

storage:
  # For example, s3://bucket?region=eu-central-1, gs://bucket or abfss://container@account.dfs.core.windows.net
  uri: ""
  # A Secret with the credentials. Leave it empty to use the ServiceAccount's cloud identity. Its keys are:
  #   S3      AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
  #   Google  key.json, and GOOGLE_APPLICATION_CREDENTIALS with the value /etc/freshet/store/key.json
  #   Azure   AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN
  existingSecret: ""

# The stores of the WALs use the same credentials as storage.uri.
wal:
  # s3, replicated or express: the WAL of topics that do not set wal.lane. With replicated, each broker gets a volume.
  # Without express.uris, express is the replicated WAL on the volumes of the controllers alone.
  lane: s3
  s3:
    # A separate store for the S3 WAL. The default is storage.uri.
    uri: ""
  express:
    # Three single-zone stores, which enable the express WAL. For example, s3://wal--euc1-az1--x-s3?region=eu-central-1
    uris: []

image:
  repository: localhost/freshet
  # The default is the chart's appVersion. A digest takes precedence over the tag.
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

serviceAccount:
  create: true
  name: ""
  # For example, eks.amazonaws.com/role-arn, iam.gke.io/gcp-service-account or azure.workload.identity/client-id.
  # The last one also gives the pods the label azure.workload.identity/use.
  annotations: {}

fullnameOverride: ""
clusterDomain: cluster.local
# text or json
logFormat: text

# Settings of server.properties for all nodes. Quote on and off, which YAML reads as booleans.
config: {}

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

controllers:
  # The number of voters. It cannot be changed after the installation.
  replicas: 3
  # true or accept-loss restores the cluster from the object store after all volumes are lost. Turn it off afterwards.
  restoreFromMirror: false
  # required puts the controllers in three zones, and leaves them pending otherwise. preferred only tries to. With auto, the
  # installation lists the nodes, and requires the spread if they all have a zone and cover at least three.
  zoneSpread: auto
  # These volumes also hold the replicated WAL, unless brokers with volumes cover three zones. They then need 3,000 IOPS.
  persistence:
    size: 8Gi
    # The default is the cluster's default StorageClass.
    storageClass: ""
  # The heap and the caches are sized from the memory limit. If controllers hold the replicated WAL, start with 1 CPU and 2Gi, and set no CPU limit.
  resources:
    requests: {cpu: 250m}
    limits: {memory: 1Gi}
  disruptionBudget: true
  # IfHealthyBudget, which is the default of Kubernetes, or AlwaysAllow.
  unhealthyPodEvictionPolicy: ""
  terminationGracePeriodSeconds: 60
  config: {}
  extraEnv: []
  extraEnvFrom: []
  extraVolumes: []
  extraVolumeMounts: []
  extraContainers: []
  extraInitContainers: []
  # The fields of each emptyDir volume, such as sizeLimit. A pod that exceeds its limit is evicted.
  emptyDirs: {tmp: {}}
  podAnnotations: {}
  podLabels: {}
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  affinity: {}
  # Replaces zoneSpread, and the preference for different nodes.
  topologySpreadConstraints: []

brokers:
  # Per pool, if zones.pools is set. Ignored with autoscaling.
  replicas: 2
  # A complete image reference that replaces `image` for brokers, so that controllers can be upgraded first.
  image: ""
  # Only with wal.lane: replicated. Choose a class that sustains 3,000 IOPS at this size; see docs/operations/sizing.md.
  persistence:
    size: 16Gi
    storageClass: ""
  # Unless ephemeral-storage is set here, the brokers of a new release request 4Gi of it, or 1Gi if they have volumes.
  resources:
    requests: {cpu: "1"}
    limits: {memory: 4Gi}
  disruptionBudget: true
  unhealthyPodEvictionPolicy: ""
  terminationGracePeriodSeconds: 60
  config: {}
  extraEnv: []
  extraEnvFrom: []
  extraVolumes: []
  extraVolumeMounts: []
  extraContainers: []
  extraInitContainers: []
  emptyDirs: {tmp: {}, data: {}}
  podAnnotations: {}
  podLabels: {}
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  affinity: {}
  # The default spreads the pods over zones and nodes where possible.
  topologySpreadConstraints: []

zones:
  # zone.routing: off, on or strict
  routing: "off"
  # One StatefulSet per zone. Without pools, broker.rack is the pod's zone label, which Kubernetes sets from version 1.35.
  # The IDs of a pool's brokers start at firstId, a multiple of 1000.
  #   - {name: a, zone: eu-central-1a, firstId: 1000}
  pools: []

# The Service that clients in the Kubernetes cluster bootstrap from.
service:
  annotations: {}
  # For example, PreferSameZone
  trafficDistribution: ""

# A listener on port 9094 for clients outside the Kubernetes cluster, with a bootstrap Service and one Service per broker.
external:
  enabled: false
  # Each broker advertises POD.DOMAIN.
  domain: ""
  # LoadBalancer, NodePort, or ClusterIP behind a gateway that routes by TLS server name.
  type: LoadBalancer
  # The port of the Services. Brokers advertise it, unless the type is NodePort.
  port: 9094
  # With NodePort, the port of the bootstrap Service. Broker N of a pool has firstNodePort + firstId / 10 + 1 + N; without pools, firstId is 0.
  firstNodePort: 30000
  # Local preserves the clients' addresses, and sends traffic only to the broker's node. Cluster, the default of Kubernetes, does neither.
  externalTrafficPolicy: ""
  loadBalancerClass: ""
  annotations: {}
  # Further annotations for one Service, by its name without -ext.
  #   freshet-broker-0: {service.beta.kubernetes.io/aws-load-balancer-subnets: subnet-1}
  annotationsByName: {}
  loadBalancerSourceRanges: []
  # Must be true to enable external access without SASL.
  allowUnauthenticated: false
  # Must be true to enable external access without TLS.
  allowUnencrypted: false

tls:
  # A Secret with tls.crt, tls.key and ca.crt. All listeners then use TLS.
  existingSecret: ""

sasl:
  # A Secret with the key sasl.jaas.config, which contains a PlainLoginModule entry. All Kafka listeners then require SASL.
  existingSecret: ""

# One HorizontalPodAutoscaler per pool of brokers.
autoscaling:
  enabled: false
  minReplicas: 2
  maxReplicas: 6
  # Percent of the CPU request. 0 disables this metric.
  cpuUtilization: 70
  throughput:
    # A pod metric of the custom metrics API.
    metric: freshet_throughput_bytes_per_second
    # Bytes per second and broker. An empty string disables this metric.
    target: 50Mi
  tableWriters:
    # A pod metric of the custom metrics API. See docs/operations/tables.md#scale-the-writers.
    metric: freshet_table_writer_utilization
    # The writer slots that tables need, in percent of the pool's slots. 0 disables this metric.
    utilization: 0
  behavior:
    scaleDown:
      stabilizationWindowSeconds: 300
      policies: [{type: Pods, value: 1, periodSeconds: 60}]

# A pod that copies the cluster's object store to a second one. See docs/operations/backup.md.
backup:
  # The second store, which enables the backup.
  uri: ""
  # How far the points reach back.
  keep: 7d
  # A Secret like storage.existingSecret, or a ServiceAccount with a cloud identity. Either must allow reading storage.uri and writing
  # backup.uri. The nodes' credentials are not used, because they should have no access to the backup.
  # For profile=backup in the URI, the Secret can also have AWS_SHARED_CREDENTIALS_FILE, or the other clouds' keys with the suffix _BACKUP.
  existingSecret: ""
  serviceAccountName: ""
  resources:
    requests: {cpu: 250m}
    limits: {memory: 2Gi}
  extraEnv: []
  podLabels: {}
  nodeSelector: {}
  tolerations: []

monitoring:
  # The ServiceMonitor and the alerts require the Prometheus Operator.
  serviceMonitor:
    enabled: false
    interval: 30s
    # A Secret with the keys username and password, for http.login=all in brokers.config.
    existingSecret: ""
    labels: {}
  alerts:
    enabled: false
    labels: {}
  # A ConfigMap for Grafana's dashboard sidecar.
  dashboards:
    enabled: false
    labels: {grafana_dashboard: "1"}
