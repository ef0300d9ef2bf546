# The service itself: whether it is there, whether it keeps what it was given, its disk and its log.
groups:
  - name: holdfast_service_alerts
    rules:
      # Fires always. Whoever receives it raises the alarm when it stops: then nothing here can.
      - alert: Watchdog
        expr: vector(1)
        labels: { severity: none }
        annotations:
          summary: 'Alerting works'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/monitoring.md#watchdog
      - alert: TargetAbsent
        expr: absent(up{job="holdfast"})
        for: 30s
        labels: { severity: page }
        annotations:
          summary: 'Prometheus knows no instance of {{ $labels.job }} at all: with no instance there are no metrics either'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/monitoring.md#targetabsent
      - alert: NoReadyInstance
        expr: |
          sum by (job) (holdfast_ready) == 0
          or absent(holdfast_ready{job="holdfast"})
        for: 30s
        labels: { severity: page }
        annotations:
          summary: 'No instance of {{ $labels.job }} is ready: nobody can log in or save'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/pages-fail.md#noreadyinstance
      - alert: InstanceDown
        expr: up{job="holdfast"} == 0
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: 'Instance {{ $labels.instance }} does not answer Prometheus'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/instances.md#instancedown
      - alert: InstanceDepooled
        expr: holdfast_depooled == 1
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: 'An operator took {{ $labels.instance }} out of use more than an hour ago: {{ $labels.reason }}'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/instances.md#instancedepooled
      - alert: InstanceLeftPool
        expr: holdfast_left_pool == 1
        for: 30s
        labels: { severity: ticket }
        annotations:
          summary: 'Instance {{ $labels.instance }} cannot read the storage, and has left the pool'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/instances.md#instanceleftpool
      # Waiting pages send no more requests, so an outage takes little of the budget. A failover of 15 s pages nobody.
      - alert: CommandsWaiting
        expr: sum by (job) (holdfast_redis_waiting_commands) > 0
        for: 20s
        labels: { severity: page }
        annotations:
          summary: 'Redis commands of {{ $labels.job }} wait for the storage: pages hang, and users are logged out when the wait ends'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/pages-fail.md#commandswaiting
      - alert: CertificateExpires
        expr: holdfast_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: 'The certificate in {{ $labels.setting }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/instances.md#certificateexpires
      # The instance has already confirmed the loss, so there is no "for". Instances that see the same cause share one alert.
      - alert: UsersLoggedOut
        expr: max by (job, cause) (holdfast_users_lost{cause!="changed_cookies"}) == 1
        labels: { severity: page }
        annotations:
          summary: 'Many users of {{ $labels.job }} have lost their sessions at once. The likely cause is {{ $labels.cause }}'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/logged-out.md#usersloggedout
      # This cause is only inferred from silence. One group of users that replaces another looks the same.
      - alert: SessionsReplaced
        expr: max by (job) (holdfast_users_lost{cause="changed_cookies"}) == 1
        labels: { severity: ticket }
        annotations:
          summary: 'The older sessions of {{ $labels.job }} have fallen silent, and logins have risen: a deployment may have changed the cookie'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/logged-out.md#sessionsreplaced
      - alert: SessionLoss
        expr: increase(holdfast_session_loss_confirmed_total[15m]) > 0
        labels: { severity: page }
        annotations:
          summary: 'Instance {{ $labels.instance }} has lost {{ printf "%.0f" $value }} of its own sentinel sessions: users are losing theirs'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/logged-out.md#sessionloss
      # By instance, which may be the only one that is cut off, and over all steps, which a canary may fail in turn.
      - alert: CanaryFailing
        expr: |
          sum by (job, instance, coordinator) (increase(holdfast_canary_runs_total{result="failed"}[2m]))
          / sum by (job, instance, coordinator) (increase(holdfast_canary_runs_total[2m])) > 0.5
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: >-
            The canary of {{ $labels.instance }} through {{ $labels.coordinator }} fails to{{ range query (printf
            "sort_desc(sum by (step) (increase(holdfast_canary_runs_total{job=%q, instance=%q, coordinator=%q, result='failed'}[2m])) > 0)"
            $labels.job $labels.instance $labels.coordinator) }} {{ .Labels.step }}{{ end }}
          dashboard: https://grafana.example/d/holdfast-coordinators
          runbook_url: https://holdfast.example/docs/fix/pages-fail.md#canaryfailing
      # What watches has an interval, and an age since it last found something out. Nobody has them who has switched it off.
      - alert: WatchStopped
        expr: holdfast_canary_age_seconds > 3 * holdfast_canary_interval_seconds + 60
        for: 1m
        labels: { severity: ticket, watch: canaries }
        annotations:
          summary: 'The canaries of {{ $labels.instance }} have not ended a round for {{ $value | humanizeDuration }}: whether it can write, read and delete is not known'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/monitoring.md#watchstopped
      # Each round reads sentinel sessions. The five minutes allow for a storage that was away.
      - alert: WatchStopped
        expr: holdfast_session_sentinel_age_seconds > 3 * holdfast_session_sentinel_interval_seconds + 300
        for: 1m
        labels: { severity: ticket, watch: sentinels }
        annotations:
          summary: 'No sentinel session of {{ $labels.instance }} has been looked for with success for {{ $value | humanizeDuration }}: a loss of sessions would not be noticed'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/monitoring.md#watchstopped
      # Started again by itself; but the same fault may come back, and meanwhile something is not watched.
      - alert: BackgroundLoopFailing
        expr: increase(holdfast_background_failures_total[15m]) > 0
        labels: { severity: ticket }
        annotations:
          summary: 'The background loop {{ $labels.loop }} of {{ $labels.instance }} failed {{ printf "%.0f" $value }} times in 15 minutes'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/monitoring.md#backgroundloopfailing
      - alert: DiskFilling
        expr: 1 - holdfast_embedded_disk_free_bytes / holdfast_embedded_disk_size_bytes > 0.7
        for: 5m
        labels: { severity: ticket, because: used }
        annotations:
          summary: 'The disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/disks.md#diskfilling
      - alert: DiskFilling
        expr: |
          predict_linear(holdfast_embedded_disk_free_bytes[6h], 3 * 86400) < 0
          and holdfast_embedded_disk_free_bytes / holdfast_embedded_disk_size_bytes < 0.9
        for: 30m
        labels: { severity: ticket, because: forecast }
        annotations:
          summary: 'The disk of {{ $labels.instance }} will be full within three days, as it fills now'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/disks.md#diskfilling
      # A failed backup is tried again within ten minutes, so one failure is no alert.
      - alert: BackupFailing
        expr: holdfast_embedded_backup_failing == 1
        for: 30m
        labels: { severity: ticket, because: error }
        annotations:
          summary: 'Scheduled backups of {{ $labels.instance }} have had errors for 30 minutes'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/disks.md#backupfailing
      # Also finds a backup that hangs, and a server that restarts before each one is complete.
      - alert: BackupFailing
        expr: holdfast_embedded_backup_age_seconds > 2 * holdfast_embedded_backup_interval_seconds
        for: 30m
        labels: { severity: ticket, because: age }
        annotations:
          summary: 'Instance {{ $labels.instance }} has made no scheduled backup for {{ $value | humanizeDuration }}'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/disks.md#backupfailing
      # Most frameworks swallow the errors of their store, so one refusal is enough. What client libraries only probe is not counted.
      - alert: RequestsRefused
        expr: increase(holdfast_refusals_total[1h]) > 0
        labels: { severity: ticket }
        annotations:
          summary: 'Instance {{ $labels.instance }} refused {{ printf "%.0f" $value }} requests in an hour ({{ $labels.kind }}): the application may not show it'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/pages-fail.md#requestsrefused
      - alert: LogErrors
        expr: sum by (job, instance) (increase(holdfast_log_messages_total{level=~"ERROR|FATAL"}[5m])) > 30
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: 'Instance {{ $labels.instance }} has logged {{ $value | humanize }} errors in five minutes'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/pages-fail.md#logerrors
