# Coordinators and the cluster as a whole, as the requests and probes through each of them show them.
groups:
  - name: holdfast_cluster_ratios
    rules:
      - record: coordinator:holdfast_attempts_unavailable:ratio_rate30s
        expr: |
          sum by (job, coordinator) (rate(holdfast_coordinator_attempts_total{outcome="Unavailable"}[30s]))
          / sum by (job, coordinator) (rate(holdfast_coordinator_attempts_total[30s]))
      - record: coordinator:holdfast_probes_failed:ratio_rate1m
        expr: |
          sum by (job, coordinator) (rate(holdfast_coordinator_probes_total{result="failed"}[1m]))
          / sum by (job, coordinator) (rate(holdfast_coordinator_probes_total[1m]))

      # Both are absent while they do not hold.
      - record: coordinator:holdfast_refuses_quorum:ratio
        expr: |
          coordinator:holdfast_attempts_unavailable:ratio_rate30s > 0.5
          or coordinator:holdfast_probes_failed:ratio_rate1m > 0.5
      - record: job:holdfast_finds_quorum:ratio_min
        expr: |
          min by (job) (coordinator:holdfast_attempts_unavailable:ratio_rate30s) < 0.5
          or min by (job) (coordinator:holdfast_probes_failed:ratio_rate1m) < 0.5

  - name: holdfast_cluster_alerts
    rules:
      # One coordinator says that there is no quorum, and another one finds it: it is that host, whatever the cluster says of it.
      # A page where more than 2 % of the requests are hurt, which is one coordinator of fifty; else a ticket.
      - alert: CoordinatorCannotReachQuorum
        expr: |
          coordinator:holdfast_refuses_quorum:ratio
          and on (job) (job:holdfast_slo_bad:ratio_rate30s > 0.02)
          and on (job) job:holdfast_finds_quorum:ratio_min
        for: 10s
        labels: { severity: page }
        annotations:
          summary: 'Coordinator {{ $labels.coordinator }} cannot reach a quorum that others reach, and users are hurt: {{ $value | humanizePercentage }} of what it is asked fails'
          dashboard: https://grafana.example/d/holdfast-coordinators
          runbook_url: https://holdfast.example/docs/fix/cassandra.md#coordinatorcannotreachquorum
      - alert: CoordinatorCannotReachQuorum
        expr: coordinator:holdfast_refuses_quorum:ratio and on (job) job:holdfast_finds_quorum:ratio_min
        for: 30s
        labels: { severity: ticket }
        annotations:
          summary: 'Coordinator {{ $labels.coordinator }} cannot reach a quorum that others reach; it is left out, and no user is hurt'
          dashboard: https://grafana.example/d/holdfast-coordinators
          runbook_url: https://holdfast.example/docs/fix/cassandra.md#coordinatorcannotreachquorum
      - alert: ClusterCannotServeQuorum
        expr: |
          max by (job) (holdfast_cql_unavailable_ranges) > 0
          or min by (job) (coordinator:holdfast_attempts_unavailable:ratio_rate30s) > 0.5
        for: 15s
        labels: { severity: page }
        annotations:
          summary: 'No coordinator reaches a quorum for some of the sessions of {{ $labels.job }}: their requests wait and fail'
          dashboard: https://grafana.example/d/holdfast-coordinators
          runbook_url: https://holdfast.example/docs/fix/cassandra.md#clustercannotservequorum
      - alert: LocalDataCenterLost
        # An operator took the instance out of use, so no user needs its data centre: InstanceDepooled is enough.
        expr: max by (job, data_center) (holdfast_cql_data_center_in_use{local="no"} unless on (job, instance) holdfast_depooled == 1) == 1
        for: 10s
        labels: { severity: page }
        annotations:
          summary: 'No Cassandra node of the local data centre serves {{ $labels.job }}: its sessions are read and written in {{ $labels.data_center }}'
          dashboard: https://grafana.example/d/holdfast-coordinators
          runbook_url: https://holdfast.example/docs/fix/cassandra.md#localdatacenterlost
      - alert: CoordinatorOutForLong
        # By instance: short absences of several instances in turn are no long one.
        expr: sum by (job, instance, coordinator) (holdfast_coordinator_state{state="Up"}) == 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: 'Coordinator {{ $labels.coordinator }} has taken no traffic of {{ $labels.instance }} for a quarter of an hour'
          dashboard: https://grafana.example/d/holdfast-coordinators
          runbook_url: https://holdfast.example/docs/fix/cassandra.md#coordinatoroutforlong
      - alert: ClockOffset
        # From 10 ms on, beyond the uncertainty. Older instances do not report one: theirs is at most 26 ms.
        expr: |
          abs(holdfast_coordinator_clock_offset_seconds) >= 0.01 + holdfast_coordinator_clock_uncertainty_seconds
          or abs(holdfast_coordinator_clock_offset_seconds) >= 0.036
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: 'The clocks of {{ $labels.instance }} and coordinator {{ $labels.coordinator }} differ by {{ $value | humanizeDuration }}'
          dashboard: https://grafana.example/d/holdfast-coordinators
          runbook_url: https://holdfast.example/docs/fix/cassandra.md#clockoffset
      - alert: CassandraDiskNearlyFull
        # Cassandra repeats the warning every 30 minutes, and to one client only: the sum over all instances has it.
        expr: sum by (job) (increase(holdfast_cql_disk_warnings_total[1h])) > 0
        labels: { severity: ticket }
        annotations:
          summary: 'Cassandra warns {{ $labels.job }} that the disk of a replica is nearly full: soon it refuses writes and deletes'
          dashboard: https://grafana.example/d/holdfast-coordinators
          runbook_url: https://holdfast.example/docs/fix/cassandra.md#cassandradisknearlyfull
      - alert: DeletesLocalOnly
        # After 3 hours, Cassandra keeps no more hints (max_hint_window). The range is long because few users log out at night.
        expr: sum by (job) (increase(holdfast_deletes_local_only_total[30m])) > 0
        for: 3h
        labels: { severity: ticket }
        annotations:
          summary: 'Deletes of {{ $labels.job }} have reached only the local data centre for 3 hours: reconnect the other one, and repair it'
          dashboard: https://grafana.example/d/holdfast-coordinators
          runbook_url: https://holdfast.example/docs/fix/cassandra.md#deleteslocalonly
