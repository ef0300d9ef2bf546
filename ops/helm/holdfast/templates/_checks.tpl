{{/* Refuses values that would lose or expose sessions. config-check.yaml checks the settings themselves. */}}
{{- define "holdfast.check" -}}
{{- $engine := .Values.engine -}}
{{- $given := include "holdfast.flatten" .Values.settings | fromJson -}}
{{- $settings := include "holdfast.settings" . | fromJson -}}

{{- if eq (toString .Values.enabled) "false" -}}
  {{- fail (printf "enabled has no effect here: give this dependency 'condition: %s.enabled' in the parent's Chart.yaml." .Chart.Name) -}}
{{- end -}}
{{- if not .Values.image -}}
  {{- fail "image is not set: build ops/Containerfile, push the image to your registry, and name it with its tag." -}}
{{- end -}}

{{- if and (eq $engine "embedded") (gt (int (include "holdfast.replicas" .)) 1) -}}
  {{- fail "the embedded store belongs to one pod: set replicas to 1, or engine to postgres or cassandra." -}}
{{- end -}}
{{- if and (eq $engine "postgres") (not (or (get $settings "postgres.url") (get $settings "postgres.url_file"))) -}}
  {{- fail "engine postgres needs a URL: set settings.postgres.url or secrets.postgres.url_file." -}}
{{- end -}}
{{- if and (eq $engine "cassandra") (not (get $settings "cassandra.hosts")) -}}
  {{- fail "engine cassandra needs hosts: set settings.cassandra.hosts." -}}
{{- end -}}
{{- if and (eq $engine "cassandra") .Values.listing -}}
  {{- fail "listing has no effect, because engine is cassandra: remove it." -}}
{{- end -}}
{{- range $name, $value := dict "recovery" .Values.recovery "volume.existingClaim" .Values.volume.existingClaim -}}
  {{- if and $value (ne $engine "embedded") -}}
    {{- fail (printf "%s has no effect, because engine is %s: remove it." $name $engine) -}}
  {{- end -}}
{{- end -}}
{{- with .Values.recovery -}}
  {{- if not (and (hasKey . "time") .action (or .backup (eq .action "repair"))) -}}
    {{- fail "recovery needs a time, an action, and for a restore a backup. See docs/operate/kubernetes.md." -}}
  {{- end -}}
{{- end -}}
{{- range $path, $_ := $settings -}}
  {{- $section := splitList "." $path | first -}}
  {{- if and (has $section (list "postgres" "cassandra")) (ne $section $engine) -}}
    {{- fail (printf "%s has no effect, because engine is %s: set engine to %s, or remove it." $path $engine $section) -}}
  {{- end -}}
{{- end -}}

{{- range $path := include "holdfast.fixedSettings" . | fromJson | keys | concat (list "storage.embedded.path") -}}
  {{- if hasKey $given $path -}}
    {{- fail (printf "the chart sets %s itself: remove it from settings. The values engine and shutdown can be changed." $path) -}}
  {{- end -}}
{{- end -}}

{{- range .Values.extraEnv -}}
  {{- $path := trimPrefix "HOLDFAST__" .name | replace "__" "." | lower -}}
  {{- $namesStorage := regexMatch `^(storage\.embedded\.path|postgres\.url(_file)?|cassandra\.(hosts|port|keyspace|table))$` $path -}}
  {{- if and (hasPrefix "HOLDFAST__" .name) (or $namesStorage (hasKey $settings $path)) -}}
    {{- fail (printf "the chart must know %s: remove %s from extraEnv, and use settings or secrets." $path .name) -}}
  {{- end -}}
{{- end -}}

{{- range $path, $value := $given -}}
  {{- $isUrlWithPassword := and (has $path (list "postgres.url" "move.from")) (regexMatch "(?i)://[^/@]*:[^/@]*@|(password|pwd) *=" $value) -}}
  {{- if or $isUrlWithPassword (hasSuffix ".password" $path) (eq $path "telemetry.otlp_headers") -}}
    {{- fail (printf "settings.%s would show a secret in the Deployment: put it into a Secret, and set secrets.%s_file." $path $path) -}}
  {{- end -}}
{{- end -}}
{{- range $name, $source := include "holdfast.files" . | fromJson -}}
  {{- if not (regexMatch "^[a-z0-9.-]+/[A-Za-z0-9._-]+$" $source) -}}
    {{- fail (printf "%s must name a key of a Secret, as SECRET/KEY." $name) -}}
  {{- end -}}
{{- end -}}
{{- range $path, $_ := include "holdfast.flatten" .Values.secrets | fromJson -}}
  {{- if not (regexMatch `(_file|\.(file|cert|key|ca|client_ca))$` $path) -}}
    {{- fail (printf "secrets.%s is no setting that names a file: use one such as postgres.password_file." $path) -}}
  {{- end -}}
{{- end -}}

{{- $hasTlsPort := or (hasKey $given "redis.tls_port") (hasKey $given "http.tls_port") -}}
{{- if and (or $hasTlsPort (eq (toString .Values.plainPorts) "false")) (not (hasKey (include "holdfast.settings" . | fromJson) "tls.cert")) -}}
  {{- fail "TLS needs a certificate: set secrets.tls.cert and secrets.tls.key." -}}
{{- end -}}

{{- if and (include "holdfast.isOpen" .) (has (.Values.service).type (list "NodePort" "LoadBalancer")) -}}
  {{- fail "service.type would open all sessions beyond the cluster: set secrets.redis.password_file, secrets.access.file or secrets.tls.client_ca." -}}
{{- end -}}
{{- if and (include "holdfast.isOpen" .) (not .Values.openToEveryPod) -}}
  {{- fail "every pod of the cluster could read, change and delete all sessions: set secrets.redis.password_file, secrets.access.file or secrets.tls.client_ca, or accept that with openToEveryPod=true." -}}
{{- end -}}
{{- end -}}
