{{/* The spec of a server's pod. After 'helm upgrade --reuse-values', each value that an older chart lacked is missing. */}}
{{- define "holdfast.pod" -}}
{{- $isEmbedded := eq .Values.engine "embedded" -}}
{{- $files := include "holdfast.files" . | fromJson -}}
automountServiceAccountToken: false
enableServiceLinks: false
terminationGracePeriodSeconds: {{ add (include "holdfast.drainSeconds" .) .Values.shutdown.timeoutSeconds 5 }}
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
imagePullSecrets:
  {{- toYaml .Values.imagePullSecrets | nindent 2 }}
nodeSelector:
  {{- include "holdfast.texts" .Values.nodeSelector | nindent 2 }}
tolerations:
  {{- toYaml .Values.tolerations | nindent 2 }}
{{- include "holdfast.placement" . | nindent 0 }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with include "holdfast.serviceAccountName" . }}
serviceAccountName: {{ quote . }}
{{- end }}
{{- with .Values.recovery }}
initContainers:
  - name: recovery
    {{- include "holdfast.container" $ | nindent 4 }}
    command: [sh, -c, {{ $.Files.Get "recover" | replace "$" "$$" | quote }}, recover]
    args: {{ concat (list (int64 .time | toString) .action (.backup | default "")) (.options | default list) | toJson }}
    workingDir: /volume
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
      - { name: store, mountPath: /volume }
      {{- if eq .action "repair" }}
      - { name: store, mountPath: /data, subPath: data }
      {{- end }}
      - { name: store, mountPath: /backups, subPath: backups }
      {{- with $.Values.extraVolumeMounts }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
{{- end }}
containers:
  - name: holdfast
    {{- include "holdfast.container" . | nindent 4 }}
    env:
      {{- range $path, $value := include "holdfast.settings" . | fromJson }}
      - name: HOLDFAST__{{ replace "." "__" $path | upper }}
        {{- /* Kubernetes expands $(NAME), and reads $$ as $. */}}
        value: {{ replace "$" "$$" $value | quote }}
      {{- end }}
      {{- with .Values.extraEnv }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
    ports:
      {{- range $name, $port := include "holdfast.ports" . | fromJson }}
      - { name: {{ $name }}, containerPort: {{ $port }} }
      {{- end }}
      - { name: admin, containerPort: 8089 }
    # The admin port never has TLS. Neither probe fails when the storage goes away later.
    livenessProbe:
      httpGet: { path: /healthz, port: admin }
      periodSeconds: 10
      timeoutSeconds: 5
      failureThreshold: 6
    readinessProbe:
      httpGet: { path: /readyz, port: admin }
      periodSeconds: 2
      timeoutSeconds: 3
      failureThreshold: 2
    {{- if or $isEmbedded $files .Values.extraVolumeMounts }}
    volumeMounts:
      {{- if $isEmbedded }}
      - { name: store, mountPath: /data, subPath: data }
      - { name: store, mountPath: /backups, subPath: backups }
      {{- end }}
      {{- if $files }}
      - { name: secrets, mountPath: /etc/holdfast, readOnly: true }
      {{- end }}
      {{- with .Values.extraVolumeMounts }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
    {{- end }}
{{- if or $isEmbedded $files .Values.extraVolumes }}
volumes:
  {{- with .Values.extraVolumes }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  {{- if $isEmbedded }}
  - name: store
    persistentVolumeClaim:
      claimName: {{ .Values.volume.existingClaim | default (include "holdfast.name" .) | quote }}
  {{- end }}
  {{- if $files }}
  - name: secrets
    projected:
      # 0440: the group is fsGroup.
      defaultMode: 288
      sources:
        {{- range $name, $source := $files }}
        - secret:
            name: {{ dir $source | quote }}
            {{- /* Sessions need neither of these secrets, so a pod also starts without them. */}}
            {{- if has $name (list "storage.secret_file" "listing.key_file") }}
            optional: true
            {{- end }}
            items:
              - { key: {{ base $source | quote }}, path: {{ quote $name }} }
        {{- end }}
  {{- end }}
{{- end }}
{{- end -}}

{{/* What the server's container shares with that of a recovery. */}}
{{- define "holdfast.container" -}}
image: {{ .Values.image | quote }}
resources:
  {{- toYaml .Values.resources | nindent 2 }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities:
    drop: [ALL]
{{- end -}}

{{/* The scheduler ignores all spread constraints on nodes that lack one of their labels, such as a zone. So hosts are kept apart by affinity. */}}
{{- define "holdfast.placement" -}}
{{- $ownPods := dict "labelSelector" (dict "matchLabels" (include "holdfast.selector" . | fromYaml)) -}}
{{- $sameHost := dict "weight" 100 "podAffinityTerm" (merge (dict "topologyKey" "kubernetes.io/hostname") $ownPods) -}}
{{- $affinity := deepCopy (.Values.affinity | default dict) -}}
{{- if not (hasKey $affinity "podAntiAffinity") -}}
  {{- $_ := set $affinity "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list $sameHost)) -}}
{{- end -}}
{{- $constraints := list -}}
{{- range .Values.topologySpreadConstraints -}}
  {{- $constraints = append $constraints (hasKey . "labelSelector" | ternary . (merge (deepCopy .) $ownPods)) -}}
{{- end -}}
{{- dict "affinity" $affinity "topologySpreadConstraints" $constraints | toYaml -}}
{{- end -}}
