{{/* The files that the spec of a pod takes from Secrets, each with its SECRET/KEY, as JSON. */}}
{{- define "holdfast.filesOf" -}}
{{- $files := dict -}}
{{- range .volumes -}}
  {{- range eq .name "secrets" | ternary (.projected).sources list -}}
    {{- $item := first .secret.items -}}
    {{- $_ := set $files (print "/etc/holdfast/" $item.path) (printf "%s/%s" .secret.name $item.key) -}}
  {{- end -}}
{{- end -}}
{{- toJson $files -}}
{{- end -}}

{{/* Says where the spec of a pod keeps its sessions. The spec can be that of an older chart. */}}
{{- define "holdfast.storageOf" -}}
{{- $variables := dict -}}
{{- range .containers -}}
  {{- range eq .name "holdfast" | ternary .env list -}}
    {{- $_ := set $variables (trimPrefix "HOLDFAST__" .name) .value -}}
  {{- end -}}
{{- end -}}
{{- $volumes := dict -}}
{{- range .volumes -}}
  {{- $_ := set $volumes .name . -}}
{{- end -}}

{{- if eq $variables.STORAGE__ENGINE "embedded" -}}
  the volume {{ dig "store" "persistentVolumeClaim" "claimName" "" $volumes }}
{{- else if eq $variables.STORAGE__ENGINE "cassandra" -}}
  {{- $table := printf "%s.%s" ($variables.CASSANDRA__KEYSPACE | default "kask") ($variables.CASSANDRA__TABLE | default "values") -}}
  {{- $hosts := $variables.CASSANDRA__HOSTS | default "" | nospace | splitList "," | sortAlpha | join "," -}}
  Cassandra's table {{ $table }} at {{ $hosts }}, port {{ $variables.CASSANDRA__PORT | default "9042" }}
{{- else if $variables.POSTGRES__URL_FILE -}}
  PostgreSQL at the URL in {{ get (include "holdfast.filesOf" . | fromJson) $variables.POSTGRES__URL_FILE | default $variables.POSTGRES__URL_FILE }}
{{- else -}}
  {{- $url := $variables.POSTGRES__URL | default "" -}}
  PostgreSQL at {{ regexReplaceAll `\b(ssl[a-z]+|channel_binding|connect_timeout|application_name)=[^&;]*&?` $url "" | trimAll "?&" }}
{{- end -}}
{{- end -}}

{{/* The spec of the pods that this upgrade replaces, as JSON. It is empty if there are none, or no cluster can be asked. */}}
{{- define "holdfast.runningPod" -}}
{{- $running := lookup "apps/v1" "Deployment" .Release.Namespace (include "holdfast.name" .) -}}
{{- if and .Release.IsUpgrade (not $running) -}}
  {{- /* The name may have changed. The chart of 0.5.0 has no label for the component. */ -}}
  {{- range (lookup "apps/v1" "Deployment" .Release.Namespace "").items -}}
    {{- $labels := .metadata.labels | default dict -}}
    {{- $isOfRelease := eq (get $labels "app.kubernetes.io/instance") $.Release.Name -}}
    {{- $isOfAlias := has (get $labels "app.kubernetes.io/component") (list "" $.Chart.Name) -}}
    {{- if and $isOfRelease $isOfAlias (contains "HOLDFAST__STORAGE__ENGINE" (toJson .spec)) -}}
      {{- $running = . -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- dig "spec" "template" "spec" dict $running | toJson -}}
{{- end -}}

{{/* Refuses to lead a running release to another storage. A confirmation fits one change, so a forgotten one allows no other. */}}
{{- define "holdfast.checkStorage" -}}
{{- /* The Service remembers the storage, in case somebody has deleted the Deployment. */ -}}
{{- $old := lookup "v1" "Service" .Release.Namespace (include "holdfast.name" .) | dig "metadata" "annotations" "holdfast/storage" "" -}}
{{- with include "holdfast.runningPod" . | fromJson -}}
  {{- $old = include "holdfast.storageOf" . -}}
{{- end -}}
{{- if $old -}}
  {{- $new := include "holdfast.storageOf" (include "holdfast.pod" . | fromYaml) -}}
  {{- $confirmation := printf "change-%s" (list $old $new | toJson | sha256sum | trunc 8) -}}
  {{- if and (ne $old $new) (ne (toString .Values.confirmStorageChange) $confirmation) -}}
    {{- fail (printf "this upgrade can log everybody out: the sessions are in %s, and the new values name %s. If you forgot your values, add --values or --reuse-values. If you want the change, set confirmStorageChange=%s." $old $new $confirmation) -}}
  {{- end -}}
{{- end -}}
{{- end -}}
