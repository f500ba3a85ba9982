{{- define "freshet.podBasics" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end -}}

{{- define "freshet.containerBasics" -}}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
terminationMessagePolicy: FallbackToLogsOnError
{{- end -}}

{{- define "freshet.mounts" -}}
- {name: config, mountPath: /etc/freshet/config, readOnly: true}
- {name: tmp, mountPath: /tmp}
{{- range $kind := list "tls" "sasl" }}
{{- if (get $.Values $kind).existingSecret }}
- {name: {{ $kind }}, mountPath: /etc/freshet/{{ $kind }}, readOnly: true}
{{- end }}
{{- end }}
{{- end -}}

{{- define "freshet.volumes" -}}
- {name: config, configMap: {name: {{ include "freshet.name" . | quote }}}}
{{- range $kind := list "tls" "sasl" }}
{{- with (get $.Values $kind).existingSecret }}
- {name: {{ $kind }}, secret: {secretName: {{ quote . }}}}
{{- end }}
{{- end }}
{{- end -}}

{{/* The pod template of a StatefulSet. It takes a dict with `root`, `role` and `pool` (name, zone, firstId). */}}
{{- define "freshet.pod" -}}
{{- $root := .root -}}
{{- $values := $root.Values -}}
{{- $node := get $values (print .role "s") -}}
{{- $isBroker := eq .role "broker" -}}
{{- $hasNodePort := and $isBroker $values.external.enabled (eq $values.external.type "NodePort") -}}
{{- $host := printf "$(POD_NAME).%s-%s.%s" (include "freshet.name" $root) .role (include "freshet.domain" $root) -}}
{{- $scheme := ternary "HTTP" "HTTPS" (empty $values.tls.existingSecret) -}}
{{- $selector := merge (include "freshet.selector" $root | fromYaml) (dict "app.kubernetes.io/component" .role "freshet.io/pool" .pool.name) -}}
{{- /* AKS injects the token of a workload identity only into pods with this label. */ -}}
{{- $identity := ternary (dict "azure.workload.identity/use" "true") (dict) (hasKey $values.serviceAccount.annotations "azure.workload.identity/client-id") -}}
metadata:
  labels: {{ merge (dict) $selector ($node.podLabels | default dict) $identity | toJson }}
  annotations: {{ merge (dict "checksum/config" (include "freshet.serverProperties" . | sha256sum)) ($node.podAnnotations | default dict) | toJson }}
spec:
  {{- include "freshet.podBasics" $root | nindent 2 }}
  serviceAccountName: {{ include "freshet.serviceAccount" $root | quote }}
  terminationGracePeriodSeconds: {{ int $node.terminationGracePeriodSeconds }}
  {{- with merge (ternary (dict) (dict "topology.kubernetes.io/zone" .pool.zone) (empty .pool.zone)) ($node.nodeSelector | default dict) }}
  nodeSelector: {{ toJson . }}
  {{- end }}
  {{- range $key := list "priorityClassName" "tolerations" "affinity" "topologySpreadConstraints" }}
  {{- with get $node $key }}
  {{ $key }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  {{- if not $node.topologySpreadConstraints }}
  topologySpreadConstraints:
    {{- $zones := "whenUnsatisfiable: ScheduleAnyway" }}
    {{- if and (not $isBroker) (eq (include "freshet.zoneSpread" $root) "required") }}
    {{- /* With minDomains, an autoscaler adds nodes in zones that have none. */}}
    {{- $zones = print "whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor" (ternary ", minDomains: 3" "" (eq (toString $node.zoneSpread) "required")) }}
    {{- end }}
    - {topologyKey: topology.kubernetes.io/zone, maxSkew: 1, {{ $zones }}, labelSelector: {matchLabels: {{ toJson $selector }}}}
    - {topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {{ toJson $selector }}}}
  {{- end }}
  {{- with $node.extraInitContainers }}
  initContainers: {{ toJson . }}
  {{- end }}
  containers:
    - name: freshet
      image: {{ $node.image | default (include "freshet.image" $root) | quote }}
      {{- include "freshet.containerBasics" $root | nindent 6 }}
      {{- if $hasNodePort }}
      # Appends this pod's node port to the last advertised listener. Kubernetes replaces $$ with $.
      command: [bash, -c, 'KAFKA_ADVERTISED_LISTENERS+=$$(({{ int .pool.nodePort }} + ${POD_NAME##*-})); exec freshet "$@"', freshet]
      {{- end }}
      args: [server, /etc/freshet/config/{{ .role }}.properties, --from-env, --format-if-empty, --node-id-from-hostname, "{{ int .pool.firstId }}"]
      env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        {{- with $node.restoreFromMirror }}
        - {name: FRESHET_RESTORE_FROM_MIRROR, value: {{ quote . }}}
        {{- end }}
        - {name: FRESHET_LOG_FORMAT, value: {{ $values.logFormat }}}
        {{- if dig "resources" "limits" "memory" "" $node }}
        - {name: FRESHET_MEMORY_LIMIT, valueFrom: {resourceFieldRef: {resource: limits.memory}}}
        {{- end }}
        - name: KAFKA_ADVERTISED_LISTENERS
          {{- if $isBroker }}
          value: "INTERNAL://{{ $host }}:9091,CLIENT://{{ $host }}:9092
            {{- with $values.external }}{{ if .enabled }},EXTERNAL://$(POD_NAME).{{ .domain }}:{{ if not $hasNodePort }}{{ int .port }}{{ end }}{{ end }}{{ end }}"
          {{- else }}
          value: CONTROLLER://{{ $host }}:9093
          {{- end }}
        - name: KAFKA_BROKER_RACK
          {{- if .pool.zone }}
          value: {{ quote .pool.zone }}
          {{- else }}
          valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
          {{- end }}
        {{- with $values.storage.existingSecret }}
        {{- range $key := list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" "GOOGLE_APPLICATION_CREDENTIALS" "AZURE_STORAGE_KEY" "AZURE_STORAGE_SAS_TOKEN" }}
        - {name: {{ $key }}, valueFrom: {secretKeyRef: {name: {{ quote $values.storage.existingSecret }}, key: {{ $key }}, optional: true}}}
        {{- end }}
        {{- end }}
        {{- range $node.extraEnv }}
        - {{ toJson . }}
        {{- end }}
      {{- with $node.extraEnvFrom }}
      envFrom: {{ toJson . }}
      {{- end }}
      ports:
        - {name: http, containerPort: 8080}
        {{- if $isBroker }}
        - {name: internal, containerPort: 9091}
        - {name: kafka, containerPort: 9092}
        {{- if $values.external.enabled }}
        - {name: external, containerPort: 9094}
        {{- end }}
        {{- else }}
        - {name: controller, containerPort: 9093}
        {{- end }}
      startupProbe: {httpGet: {path: /livez, port: http, scheme: {{ $scheme }}}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 300}
      livenessProbe: {httpGet: {path: /livez, port: http, scheme: {{ $scheme }}}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
      readinessProbe: {httpGet: {path: /readyz, port: http, scheme: {{ $scheme }}}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 3}
      resources: {{ include "freshet.resources" . }}
      volumeMounts:
        - {name: data, mountPath: /var/lib/freshet}
        {{- include "freshet.mounts" $root | nindent 8 }}
        {{- if $values.storage.existingSecret }}
        - {name: store-secret, mountPath: /etc/freshet/store, readOnly: true}
        {{- end }}
        {{- range $node.extraVolumeMounts }}
        - {{ toJson . }}
        {{- end }}
    {{- range $node.extraContainers }}
    - {{ toJson . }}
    {{- end }}
  volumes:
    {{- include "freshet.volumes" $root | nindent 4 }}
    {{- /* Provides a key file. Each key is optional, so only this volume prevents a start without the Secret. */}}
    {{- with $values.storage.existingSecret }}
    - {name: store-secret, secret: {secretName: {{ quote . }}}}
    {{- end }}
    {{- range ternary (list "tmp" "data") (list "tmp") (and $isBroker (not (include "freshet.hasBrokerVolumes" $root))) }}
    - {name: {{ . }}, emptyDir: {{ dig "emptyDirs" . dict $node | toJson }}}
    {{- end }}
    {{- range $node.extraVolumes }}
    - {{ toJson . }}
    {{- end }}
{{- end -}}
