{{/* A map as a properties file. Numbers pass through JSON, because Helm prints large ones with an exponent. */}}
{{- define "freshet.properties" -}}
{{- range $key, $value := . -}}
{{- $text := ternary (toString $value) (toJson $value) (kindIs "string" $value) -}}
{{- $text = $text | replace "\\" "\\\\" | replace "\n" "\\n" | replace "\r" "\\r" | replace "\t" "\\t" | replace "\f" "\\f" -}}
{{- printf "%s=%s%s\n" $key (ternary "\\" "" (hasPrefix " " $text)) $text -}}
{{- end -}}
{{- end -}}

{{- define "freshet.protocol" -}}
{{- if .Values.sasl.existingSecret }}SASL_{{ end }}{{ if .Values.tls.existingSecret }}SSL{{ else }}PLAINTEXT{{ end -}}
{{- end -}}

{{/* The settings that nodes and clients share, as a JSON object. */}}
{{- define "freshet.sharedSettings" -}}
{{- $settings := dict -}}
{{- if .Values.tls.existingSecret -}}
{{- $settings = merge $settings (dict "ssl.truststore.type" "PEM" "ssl.truststore.location" "/etc/freshet/tls/ca.crt") -}}
{{- end -}}
{{- if .Values.sasl.existingSecret -}}
{{- $settings = merge $settings (dict "config.providers" "secret"
      "config.providers.secret.class" "org.apache.kafka.common.config.provider.DirectoryConfigProvider") -}}
{{- end -}}
{{- toJson $settings -}}
{{- end -}}

{{- define "freshet.jaas" -}}
${secret:/etc/freshet/sasl:sasl.jaas.config}
{{- end -}}

{{- define "freshet.clientProperties" -}}
{{- $settings := include "freshet.sharedSettings" . | fromJson -}}
{{- $_ := set $settings "security.protocol" (include "freshet.protocol" .) -}}
{{- if .Values.sasl.existingSecret -}}
{{- $settings = merge $settings (dict "sasl.mechanism" "PLAIN" "sasl.jaas.config" (include "freshet.jaas" .)) -}}
{{- end -}}
{{- include "freshet.properties" $settings -}}
{{- end -}}

{{/* The server.properties of a role. It takes a dict with `root` and `role`. The pod's environment adds what differs between pods. */}}
{{- define "freshet.serverProperties" -}}
{{- $root := .root -}}
{{- $values := $root.Values -}}
{{- $name := include "freshet.name" $root -}}
{{- $protocol := include "freshet.protocol" $root -}}
{{- $voters := list -}}
{{- range until (int $values.controllers.replicas) -}}
{{- $voters = append $voters (printf "%s-controller-%d.%s-controller.%s:9093" $name . $name (include "freshet.domain" $root)) -}}
{{- end -}}

{{- $fixed := dict
      "process.roles" .role
      "log.dirs" "/var/lib/freshet/data"
      "storage.uri" $values.storage.uri
      "wal.lanes" (ternary "s3" "s3,express" (and (eq $values.wal.lane "s3") (empty $values.wal.express.uris)))
      "wal.lane" $values.wal.lane
      "controller.quorum.bootstrap.servers" (join "," $voters)
      "controller.listener.names" "CONTROLLER"
      "http.listener" (ternary "https://:8080" ":8080" (not (empty $values.tls.existingSecret))) -}}
{{- if include "freshet.hasBrokerVolumes" $root -}}
{{- $_ := set $fixed "wal.lanes" "replicated,s3" -}}
{{- if eq .role "broker" }}{{ $_ = set $fixed "wal.replica.enable" true }}{{ end -}}
{{- end -}}
{{- with $values.wal.s3.uri }}{{ $_ := set $fixed "wal.s3.uri" . }}{{ end -}}
{{- with $values.wal.express.uris }}{{ $_ := set $fixed "wal.express.uris" (join "," .) }}{{ end -}}
{{- $settings := include "freshet.sharedSettings" $root | fromJson -}}
{{- $listeners := list "CONTROLLER" -}}
{{- if eq .role "controller" -}}
{{- $_ := set $fixed "listeners" "CONTROLLER://:9093" -}}
{{- $_ = set $settings "broker.forget.after.ms" "300000" -}}
{{- else -}}
{{- $listeners = concat $listeners (list "INTERNAL" "CLIENT") (ternary (list "EXTERNAL") list $values.external.enabled) -}}
{{- $_ := set $fixed "listeners" (print "INTERNAL://:9091,CLIENT://:9092" (ternary ",EXTERNAL://:9094" "" $values.external.enabled)) -}}
{{- $_ = set $fixed "inter.broker.listener.name" "INTERNAL" -}}
{{- if ($values.backup | default dict).uri -}}
{{- $_ = set $settings "backup.metrics.url" (printf "http://%s-backup.%s:8080/metrics" $name (include "freshet.domain" $root)) -}}
{{- end -}}
{{- end -}}

{{- $protocols := list -}}
{{- range $listeners -}}
{{- $protocols = append $protocols (printf "%s:%s" . $protocol) -}}
{{- if $values.sasl.existingSecret -}}
{{- $prefix := printf "listener.name.%s." (lower .) -}}
{{- $_ := set $settings (print $prefix "plain.sasl.jaas.config") (include "freshet.jaas" $root) -}}
{{- $_ = set $settings (print $prefix "sasl.enabled.mechanisms") (ternary "PLAIN,SCRAM-SHA-512" "PLAIN" (has . (list "CLIENT" "EXTERNAL"))) -}}
{{- end -}}
{{- end -}}
{{- $_ := set $fixed "listener.security.protocol.map" (join "," $protocols) -}}
{{- if $values.sasl.existingSecret -}}
{{- $settings = merge $settings (dict "sasl.enabled.mechanisms" "PLAIN"
      "sasl.mechanism.controller.protocol" "PLAIN" "sasl.mechanism.inter.broker.protocol" "PLAIN") -}}
{{- end -}}
{{- if $values.tls.existingSecret -}}
{{- $settings = merge $settings (dict "ssl.keystore.type" "PEM"
      "ssl.keystore.location" "/etc/freshet/tls/tls.crt" "ssl.keystore.key.location" "/etc/freshet/tls/tls.key") -}}
{{- end -}}
{{- $routing := $values.zones.routing -}}
{{- $_ = set $fixed "zone.routing" (get (dict "true" "on" "false" "off") (toString $routing) | default $routing) -}}

{{- $reserved := concat (keys $fixed) (list "node.id" "broker.id" "broker.rack" "advertised.listeners" "controller.quorum.voters" "log.dir" "wal.s3.uri" "wal.express.uris" "wal.replica.enable") -}}
{{- range list $values.config (get $values (print .role "s")).config -}}
{{- range $key, $value := . -}}
{{- if has $key $reserved -}}
{{- fail (printf "The chart manages %s. Remove it from config, and see values.yaml for the value that controls it." $key) -}}
{{- end -}}
{{- $text := ternary (printf "secret,%v" $value) $value (and (eq $key "config.providers") (not (empty $values.sasl.existingSecret))) -}}
{{- $_ := set $settings $key $text -}}
{{- end -}}
{{- end -}}
{{- include "freshet.properties" $fixed -}}
{{- include "freshet.properties" $settings -}}
{{- end -}}
