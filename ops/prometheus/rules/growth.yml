# Growth over weeks, and the disks of the database's hosts. docs/operate/monitoring.md explains the figures.
# One group has all rules, so that each one sees the results of those before it. Their ranges are long, so they run seldom.
groups:
  - name: holdfast_growth
    interval: 2m
    rules:
      # A rate takes each counter by itself, so restarts and new instances change nothing.
      - record: prefix:holdfast_written_bytes:rate1h
        expr: sum by (job, prefix) (rate(holdfast_prefix_written_bytes_total{job="holdfast"}[1h]))
      - record: job:holdfast_written_bytes:rate1h
        expr: sum by (job) (prefix:holdfast_written_bytes:rate1h)

      # The bytes of the last day, and how much more that is than in the week before last. A prefix may have had its series for only a part of a day.
      - record: prefix:holdfast_written_bytes:increase1d
        expr: |
          86400 * sum_over_time(prefix:holdfast_written_bytes:rate1h[1d])
          / on (job) group_left () count_over_time(job:holdfast_written_bytes:rate1h[1d])
      - record: prefix:holdfast_written_bytes:growth1d
        expr: |
          prefix:holdfast_written_bytes:increase1d
          - (avg_over_time(prefix:holdfast_written_bytes:increase1d[7d] offset 7d) or 0 * prefix:holdfast_written_bytes:increase1d)

      # Three sizes, each over a whole day, which evens out the daily peaks. Cassandra cannot tell the size of its table, so its disks stand for it.
      - record: job:holdfast_size:bytes1d
        labels: { of: writes }
        expr: sum by (job) (prefix:holdfast_written_bytes:increase1d)
      - record: job:holdfast_sessions_bytes:max
        expr: max by (job) (holdfast_sessions_bytes{job="holdfast"})
      - record: job:holdfast_size:bytes1d
        labels: { of: table }
        expr: avg_over_time(job:holdfast_sessions_bytes:max[1d])
      # As in df, the blocks that a file system reserves for root are neither used nor available.
      - record: disk:holdfast_database_used:bytes
        expr: |
          node_filesystem_size_bytes{job="holdfast-node", fstype=~"ext.|xfs|btrfs|zfs|f2fs"} - node_filesystem_free_bytes{job="holdfast-node"}
      - record: job:holdfast_cassandra_host_used_bytes:avg
        expr: |
          max by (job) (holdfast_coordinator_state{job="holdfast"})
          * on () group_left () avg(sum by (instance) (disk:holdfast_database_used:bytes))
      - record: job:holdfast_size:bytes1d
        labels: { of: disks }
        expr: avg_over_time(job:holdfast_cassandra_host_used_bytes:avg[1d])

      # The largest day of a steady week, which ends at most a quarter above its start. A new site has none before its table has filled.
      - record: job:holdfast_size:steady_week
        expr: |
          max_over_time(job:holdfast_size:bytes1d[7d])
          and job:holdfast_size:bytes1d <= 1.25 * job:holdfast_size:bytes1d offset 7d
      # Each recorded sample carries its range with it. So the usual size reaches back five weeks, although Prometheus keeps 15 days by default.
      - record: job:holdfast_size:usual
        expr: min_over_time(job:holdfast_size:steady_week[14d])

      # Below a gigabyte, a doubling is one busy user, and fills no disk. The three days keep the ticket open through a quiet weekend.
      - alert: UnusualGrowth
        expr: |
          (max_over_time(job:holdfast_size:bytes1d[3d]) > 1e9) / last_over_time(job:holdfast_size:usual[14d]) > 2
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: >-
            The size of the {{ $labels.of }} of {{ $labels.job }} has reached {{ printf "%.1f" $value }} times the usual.
            The writes have grown most under:{{ range query (printf
            "sort_desc(topk(3, prefix:holdfast_written_bytes:growth1d{job=%q} > on (job) group_left () 0.1 * job:holdfast_size:bytes1d{of='writes'}))"
            $labels.job) }} {{ .Labels.prefix }} (+{{ humanize .Value }}B a day){{ else }} no single prefix{{ end }}
          dashboard: https://grafana.example/d/holdfast-workload
          runbook_url: https://holdfast.example/docs/fix/disks.md#unusualgrowth

      # Compaction and vacuum make the free space a saw-tooth, and a disk is full at the tip of a tooth. So the rules follow each day's lowest point.
      - record: disk:holdfast_database_free:ratio
        expr: |
          min by (job, instance, mountpoint) (
            node_filesystem_avail_bytes{job="holdfast-node"} / (node_filesystem_avail_bytes{job="holdfast-node"} + disk:holdfast_database_used:bytes)
          )
      - record: disk:holdfast_database_free:min1d
        expr: min_over_time(disk:holdfast_database_free:ratio[1d])

      # Cassandra's compaction needs room for a second copy of what it merges.
      - alert: DatabaseDiskFilling
        expr: 1 - disk:holdfast_database_free:min1d > 0.7
        for: 30m
        labels: { severity: ticket, because: used }
        annotations:
          summary: 'The disk {{ $labels.mountpoint }} of the database host {{ $labels.instance }} was {{ $value | humanizePercentage }} full within the last day'
          dashboard: https://grafana.example/d/holdfast-workload
          runbook_url: https://holdfast.example/docs/fix/disks.md#databasediskfilling
      # Five days leave three if the growth speeds up. A tooth that lasts for days is no trend, unless it goes lower than all earlier ones.
      # With less than three days of history, the first tooth would pass for a trend.
      - alert: DatabaseDiskFilling
        expr: |
          predict_linear(disk:holdfast_database_free:min1d[3d], 5 * 86400) < 0
          and disk:holdfast_database_free:min1d < min_over_time(disk:holdfast_database_free:min1d[13d] offset 1d)
          and disk:holdfast_database_free:min1d offset 3d
        for: 1h
        labels: { severity: ticket, because: forecast }
        annotations:
          summary: 'The disk {{ $labels.mountpoint }} of the database host {{ $labels.instance }} will be full within five days, as it fills now'
          dashboard: https://grafana.example/d/holdfast-workload
          runbook_url: https://holdfast.example/docs/fix/disks.md#databasediskfilling

      - alert: DatabaseDisksUnwatched
        expr: |
          count by (job) (holdfast_coordinator_state{job="holdfast"} or holdfast_postgres_host_state{job="holdfast"})
          unless on () up{job="holdfast-node"}
        for: 1h
        labels: { severity: ticket, because: no_targets }
        annotations:
          summary: 'Prometheus knows no node_exporter of the database of {{ $labels.job }}: nothing forecasts when its disks are full'
          dashboard: https://grafana.example/d/holdfast-workload
          runbook_url: https://holdfast.example/docs/fix/disks.md#databasedisksunwatched
      - alert: DatabaseDisksUnwatched
        expr: up{job="holdfast-node"} unless on (job, instance) disk:holdfast_database_free:ratio
        for: 1h
        labels: { severity: ticket, because: no_disks }
        annotations:
          summary: 'The node_exporter at {{ $labels.instance }} reports no disk: nothing forecasts when the disks of that database host are full'
          dashboard: https://grafana.example/d/holdfast-workload
          runbook_url: https://holdfast.example/docs/fix/disks.md#databasedisksunwatched
