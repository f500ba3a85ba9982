apiVersion: v1
kind: Pod
metadata:
  name: {{ include "freshet.name" $ }}-test
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "freshet.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  {{- include "freshet.podBasics" . | nindent 2 }}
  restartPolicy: Never
  {{- range $key := list "nodeSelector" "tolerations" }}
  {{- with get $.Values.brokers $key }}
  {{ $key }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  containers:
    - name: test
      image: {{ include "freshet.image" . | quote }}
      {{- include "freshet.containerBasics" . | nindent 6 }}
      # Produces records, consumes each one, and fails if it differs.
      command: [/opt/freshet/bin/kafka-e2e-latency.sh]
      args: [--bootstrap-server, "{{ include "freshet.host" . }}:9092", --command-config, /etc/freshet/config/client.properties,
        --topic, freshet-helm-test, --num-records, "5", --record-size, "100", --producer-acks, all]
      env: [{name: KAFKA_HEAP_OPTS, value: -Xmx128m}]
      resources: {requests: {cpu: 100m}, limits: {memory: 384Mi}}
      volumeMounts:
        {{- include "freshet.mounts" . | nindent 8 }}
  volumes:
    {{- include "freshet.volumes" . | nindent 4 }}
    - {name: tmp, emptyDir: {}}
