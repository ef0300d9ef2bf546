{{- /* Runs 'holdfast config check' with the new image and settings. Helm changes nothing if this fails. */ -}}
{{- if and (include "holdfast.runningPod" . | fromJson) (ne (toString .Values.configCheck) "false") -}}

{{- /* What this upgrade creates does not exist yet: the chart's Secrets, and the ServiceAccount. */ -}}
{{- $values := set (omit .Values "listing" "recovery") "isCheck" true -}}
{{- $pod := include "holdfast.pod" (dict "Values" $values "Release" .Release "Chart" .Chart) | fromYaml -}}
{{- if and (.Values.serviceAccount).create (not (lookup "v1" "ServiceAccount" .Release.Namespace ($pod.serviceAccountName | default ""))) -}}
  {{- $pod = omit $pod "serviceAccountName" -}}
{{- end -}}

{{- /* The running server holds the claims, perhaps on another node. */ -}}
{{- range $pod.volumes -}}
  {{- if .persistentVolumeClaim -}}
    {{- $_ := set (unset . "persistentVolumeClaim") "emptyDir" dict -}}
  {{- end -}}
{{- end -}}

{{- $container := omit (first $pod.containers) "ports" "livenessProbe" "readinessProbe" -}}
{{- $_ := set $container "args" (list "config" "check" "--container") -}}
{{- $_ = set $container "terminationMessagePolicy" "FallbackToLogsOnError" -}}
{{- /* A full cluster may have no room for a second server. With limits, a LimitRange may demand the server's requests. */ -}}
{{- if and ($container.resources).requests (not ($container.resources).limits) -}}
  {{- $_ = set $container "resources" (dict "requests" (dict "cpu" "10m" "memory" "64Mi")) -}}
{{- end -}}
{{- $_ = set $pod "containers" (list $container) -}}
{{- $_ = set $pod "restartPolicy" "Never" -}}
{{- $_ = set $pod "affinity" (pick $pod.affinity "nodeAffinity") -}}

{{- /* No Service may select this pod, and the sidecar of a mesh would never end. */ -}}
{{- $labels := dict "app.kubernetes.io/name" "holdfast-check" "sidecar.istio.io/inject" "false" -}}
{{- $name := printf "%s-check" (include "holdfast.name" . | trunc 57 | trimSuffix "-") -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- set (include "holdfast.metadata" . | fromYaml) "name" $name | toYaml | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 240
  template:
    metadata:
      labels:
        {{- merge $labels .Values.podLabels | include "holdfast.texts" | nindent 8 }}
      annotations:
        {{- merge (dict "linkerd.io/inject" "disabled") .Values.podAnnotations | include "holdfast.texts" | nindent 8 }}
    spec:
      {{- omit $pod "topologySpreadConstraints" | toYaml | nindent 6 }}
{{- end }}
