{{/* Unlike the name of a release, that of a Service has no dots, and begins with a letter. */}}
{{- define "holdfast.defaultName" -}}
{{- $release := replace "." "-" .Release.Name -}}
{{- $name := contains "holdfast" $release | ternary $release (printf "%s-holdfast" $release) -}}
{{- regexMatch "^[a-z]" $name | ternary $name (printf "holdfast-%s" $release) | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{- define "holdfast.name" -}}
{{- .Values.fullnameOverride | default (include "holdfast.defaultName" .) -}}
{{- end -}}

{{- define "holdfast.serviceAccountName" -}}
{{- $account := .Values.serviceAccount | default dict -}}
{{- $account.name | default (empty $account.create | ternary "" (include "holdfast.name" .)) -}}
{{- end -}}

{{- define "holdfast.headlessName" -}}
{{ include "holdfast.name" . | trunc 54 | trimSuffix "-" }}-headless
{{- end -}}

{{/* Labels or annotations as YAML. Kubernetes takes only text, and --set makes true and 5 something else. */}}
{{- define "holdfast.texts" -}}
{{- $texts := dict -}}
{{- range $key, $value := . -}}
  {{- $_ := set $texts $key (kindIs "string" $value | ternary $value (toJson $value)) -}}
{{- end -}}
{{- toYaml $texts -}}
{{- end -}}

{{/* A parent chart can have several stores, each with an alias and a fullnameOverride. No Service may select the pods of another. */}}
{{- define "holdfast.selector" -}}
app.kubernetes.io/name: {{ eq (include "holdfast.name" .) (include "holdfast.defaultName" .) | ternary "holdfast" .Values.fullnameOverride }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "holdfast.metadata" -}}
name: {{ include "holdfast.name" . }}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "holdfast.selector" . | nindent 2 }}
  app.kubernetes.io/component: {{ .Chart.Name | quote }}
  app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{- define "holdfast.replicas" -}}
{{- if kindIs "invalid" .Values.replicas -}}
{{- eq .Values.engine "embedded" | ternary 1 2 -}}
{{- else -}}
{{- int .Values.replicas -}}
{{- end -}}
{{- end -}}

{{/* The time that proxies get to find a new pod in DNS. They reach the embedded store at an address that never changes. */}}
{{- define "holdfast.discoverySeconds" -}}
{{- eq .Values.engine "embedded" | ternary 0 (kindIs "invalid" .Values.minReadySeconds | ternary 35 (int .Values.minReadySeconds)) -}}
{{- end -}}

{{/* An eviction ignores minReadySeconds. So a stopping pod serves on until the proxies have found the pods that are ready. */}}
{{- define "holdfast.drainSeconds" -}}
{{- max .Values.shutdown.drainSeconds (include "holdfast.discoverySeconds" .) -}}
{{- end -}}

{{/* A nested map as JSON with dotted keys and text values. Keys without a value are left out. */}}
{{- define "holdfast.flatten" -}}
{{- $flat := dict -}}
{{- range $key, $value := . -}}
  {{- if kindIs "map" $value -}}
    {{- range $inner, $text := include "holdfast.flatten" $value | fromJson -}}
      {{- $_ := set $flat (printf "%s.%s" $key $inner) $text -}}
    {{- end -}}
  {{- else if kindIs "slice" $value -}}
    {{- $_ := set $flat $key (join "," $value) -}}
  {{- else if kindIs "string" $value -}}
    {{- $_ := set $flat $key $value -}}
  {{- else if not (kindIs "invalid" $value) -}}
    {{- /* toString would write 1048576 as 1.048576e+06. */ -}}
    {{- $_ := set $flat $key (toJson $value) -}}
  {{- end -}}
{{- end -}}
{{- toJson $flat -}}
{{- end -}}

{{/* The settings on which the other parts of the chart rely, as JSON. */}}
{{- define "holdfast.fixedSettings" -}}
{{- dict
  "storage.engine" .Values.engine
  "listen_port" "8080"
  "redis.listen_port" "6379"
  "admin.listen_port" "8089"
  "shutdown.drain" (printf "%ss" (include "holdfast.drainSeconds" .))
  "shutdown.timeout" (printf "%ds" (int .Values.shutdown.timeoutSeconds))
  | toJson -}}
{{- end -}}

{{/* The settings that come from Secrets, each with its SECRET/KEY, as JSON. A secret of the user wins over the chart's. */}}
{{- define "holdfast.secrets" -}}
{{- $secrets := include "holdfast.flatten" .Values.secrets | fromJson -}}
{{- if and .Values.listing (not (hasKey (include "holdfast.flatten" .Values.settings | fromJson) "listing.key_file")) -}}
  {{- $secrets = merge $secrets (dict "listing.key_file" (printf "%s-listing/key" (include "holdfast.name" .))) -}}
{{- end -}}
{{- /* A tool that only renders the chart finds no list, and would draw another secret for the storage each time. */ -}}
{{- $hasOwn := hasKey (include "holdfast.flatten" .Values.settings | fromJson) "storage.secret_file" -}}
{{- if and (ne .Values.engine "cassandra") (not $hasOwn) (not .Values.isCheck) (lookup "apps/v1" "Deployment" .Release.Namespace "") -}}
  {{- $secrets = merge $secrets (dict "storage.secret_file" (printf "%s-storage/key" (include "holdfast.name" .))) -}}
{{- end -}}
{{- toJson $secrets -}}
{{- end -}}

{{/* All settings of the pod, as JSON. The probes and Prometheus need the admin port on the address of the pod. The Service offers both protocols. */}}
{{- define "holdfast.settings" -}}
{{- $settings := include "holdfast.flatten" .Values.settings | fromJson -}}
{{- range $path, $_ := include "holdfast.secrets" . | fromJson -}}
  {{- $_ := set $settings $path (printf "/etc/holdfast/%s" $path) -}}
{{- end -}}
{{- range $tls, $plain := dict "http.tls_port" "listen_port" "redis.tls_port" "redis.listen_port" -}}
  {{- if and (eq (toString $.Values.plainPorts) "false") (hasKey $settings $tls) -}}
    {{- $_ := set $settings $plain (get $settings $tls) -}}
    {{- $_ = unset $settings $tls -}}
  {{- end -}}
{{- end -}}
{{- merge $settings (include "holdfast.fixedSettings" . | fromJson) (dict "admin.listen_address" "::" "http.enabled" "true") | toJson -}}
{{- end -}}

{{/* The ports for clients by their names, as JSON. A TLS port keeps its name when the plain one closes, so old pods still serve it. */}}
{{- define "holdfast.ports" -}}
{{- $given := include "holdfast.flatten" .Values.settings | fromJson -}}
{{- $ports := dict -}}
{{- range $name, $plain := dict "http" "8080" "redis" "6379" -}}
  {{- $tls := get $given (printf "%s.tls_port" $name) -}}
  {{- if $tls -}}
    {{- $_ := set $ports (printf "%ss" $name) $tls -}}
  {{- end -}}
  {{- if not (and $tls (eq (toString $.Values.plainPorts) "false")) -}}
    {{- $_ := set $ports $name $plain -}}
  {{- end -}}
{{- end -}}
{{- toJson $ports -}}
{{- end -}}

{{/* The files in /etc/holdfast, each with its SECRET/KEY, as JSON. */}}
{{- define "holdfast.files" -}}
{{- merge (include "holdfast.secrets" . | fromJson) (include "holdfast.flatten" .Values.files | fromJson) | toJson -}}
{{- end -}}

{{/* Not empty if clients need no password, token or certificate. */}}
{{- define "holdfast.isOpen" -}}
{{- $settings := include "holdfast.settings" . | fromJson -}}
{{- if not (or (get $settings "redis.password_file") (get $settings "access.file") (get $settings "tls.client_ca")) -}}open{{- end -}}
{{- end -}}
