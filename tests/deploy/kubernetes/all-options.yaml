# Turns on the chart's optional parts, for chart.sh and the server-side dry run.
storage: {uri: "s3://bucket?region=eu-central-1", existingSecret: store}
image: {pullSecrets: [registry]}
serviceAccount: {annotations: {eks.amazonaws.com/role-arn: "arn:aws:iam::111122223333:role/freshet"}}
logFormat: json
config:
  log.retention.bytes: 107374182400
  auto.create.topics.enable: false
  example.text: " a\\b\nc=$(HOME) {{ .Release.Name }} \"ü\""
tls: {existingSecret: tls}
sasl: {existingSecret: sasl}
service: {trafficDistribution: PreferClose}
external:
  enabled: true
  domain: kafka.example.com
  loadBalancerSourceRanges: [192.0.2.0/24]
  externalTrafficPolicy: Local
  loadBalancerClass: example.com/nlb
  annotations: {example.com/subnet: any}
  annotationsByName: {freshet-broker-b-1: {example.com/subnet: b}}
zones:
  routing: on
  pools:
    - {name: a, zone: zone-a, firstId: 1000}
    - {name: b, zone: zone-b, firstId: 2000}
autoscaling: {enabled: true, maxReplicas: 3}
monitoring: {serviceMonitor: {enabled: true}, alerts: {enabled: true}, dashboards: {enabled: true}}
controllers: {restoreFromMirror: accept-loss, persistence: {storageClass: fast}}
brokers:
  podLabels: {team: "123"}
  unhealthyPodEvictionPolicy: AlwaysAllow
  emptyDirs: {data: {sizeLimit: 20Gi}}
  extraContainers:
    - {name: sidecar, image: example, securityContext: &restricted {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}
  extraInitContainers: [{name: init, image: example, securityContext: *restricted}]
  tolerations: [{key: dedicated, operator: Exists}]
  extraEnvFrom: [{secretRef: {name: extra}}]
  extraVolumes: [{name: extra, emptyDir: {}}]
  extraVolumeMounts: [{name: extra, mountPath: /extra}]
