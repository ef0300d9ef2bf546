# Sessions in PostgreSQL: its primary and its standbys, as the instances see them.
groups:
  - name: holdfast_postgres_alerts
    rules:
      - alert: PostgresNoPrimary
        expr: sum by (job, instance) (holdfast_postgres_host_state{state="primary"}) == 0
        for: 30s
        labels: { severity: page }
        annotations:
          summary: 'Instance {{ $labels.instance }} finds no primary of PostgreSQL: it stores no session'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/postgres.md#postgresnoprimary
      - alert: PostgresCommitsWaiting
        expr: max by (job) (holdfast_postgres_commits_waiting) == 1
        for: 15s
        labels: { severity: page }
        annotations:
          summary: 'The primary waits for a synchronous standby: nobody can log in or out'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/postgres.md#postgrescommitswaiting
      - alert: PostgresSecondPrimary
        expr: max by (job, host) (holdfast_postgres_host_state{state=~"replaced|rival"}) == 1
        for: 15s
        labels: { severity: page }
        annotations:
          summary: '{{ $labels.host }} runs as a primary beside another one: logouts can be undone'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/postgres.md#postgressecondprimary
      - alert: PostgresHostOut
        expr: sum by (job, instance, host) (holdfast_postgres_host_state{state=~"down|silent|starting|unfollowed"}) == 1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: 'Instance {{ $labels.instance }} has not been able to use {{ $labels.host }} for ten minutes'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/postgres.md#postgreshostout
      - alert: PostgresNoSynchronousStandby
        expr: |
          max by (job) (holdfast_postgres_required_standbys) == 0
          and max by (job) (count by (job, instance) (holdfast_postgres_host_state{state="standby"})) > 1
        for: 30m
        labels: { severity: ticket }
        annotations:
          summary: 'No commit waits for a standby: a failover would lose the newest sessions'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/postgres.md#postgresnosynchronousstandby
      - alert: PostgresStandbyReadsUnready
        expr: holdfast_postgres_standby_reads_unready == 1
        for: 30m
        labels: { severity: ticket }
        annotations:
          summary: 'Instance {{ $labels.instance }} could not read from the standbys if the primary fell silent'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/postgres.md#postgresstandbyreadsunready
      - alert: PostgresClockWrong
        expr: max by (job, instance, clock) (abs(holdfast_postgres_clock_ahead_seconds)) > 0
        for: 10s
        labels: { severity: ticket }
        annotations:
          summary: 'Instance {{ $labels.instance }} finds the clock of {{ $labels.clock }} wrong by {{ $value | humanizeDuration }}'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/postgres.md#postgresclockwrong
      # The first part needs postgres.patroni_port. Only the set-up of 'holdfast setup' has the job of the rest.
      - alert: PostgresFailoverUnready
        expr: |
          max by (job, cause) (holdfast_postgres_failover_unready) == 1
          or up{job="holdfast-patroni"} == 0
          or time() - patroni_dcs_last_seen{job="holdfast-patroni"} > 60
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: 'Losing a machine could stop all writes: {{ with $labels.cause }}a failover would not work (cause: {{ . }}), and holdfast status has the remedy{{ else }}Patroni or etcd does not work on {{ $labels.instance }}{{ end }}'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/postgres.md#postgresfailoverunready
