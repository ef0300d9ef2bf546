# Whether the forecast for the database's disks has anything to work on.
rule_files: [../rules/growth.yml]
evaluation_interval: 5m
group_eval_order: [holdfast_growth]

tests:
  - name: Cassandra without any node_exporter
    interval: 5m
    input_series:
      - { series: 'holdfast_coordinator_state{job="holdfast", instance="a", coordinator="c1", state="Up"}', values: "1x20" }
    promql_expr_test:
      - { eval_time: 50m, expr: 'ALERTS{alertname="DatabaseDisksUnwatched", alertstate="firing"}', exp_samples: [] }
      - eval_time: 70m
        expr: ALERTS{alertname="DatabaseDisksUnwatched", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="DatabaseDisksUnwatched", alertstate="firing", because="no_targets", job="holdfast", severity="ticket"}', value: 1 }

  - name: PostgreSQL with only the node_exporter of another job
    interval: 5m
    input_series:
      - { series: 'holdfast_postgres_host_state{job="holdfast", instance="a", host="db1", state="primary"}', values: "1x20" }
      - { series: 'up{job="node", instance="web1"}', values: "1x20" }
    promql_expr_test:
      - eval_time: 70m
        expr: ALERTS{alertname="DatabaseDisksUnwatched", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="DatabaseDisksUnwatched", alertstate="firing", because="no_targets", job="holdfast", severity="ticket"}', value: 1 }

  - name: the embedded store needs no node_exporter
    interval: 5m
    input_series:
      - { series: 'holdfast_sessions_bytes{job="holdfast", instance="a"}', values: "1000x20" }
    promql_expr_test:
      - { eval_time: 70m, expr: 'ALERTS{alertname="DatabaseDisksUnwatched", alertstate="firing"}', exp_samples: [] }

  - name: one host is watched, one stops answering, and one reports only a full file system in memory
    interval: 5m
    input_series:
      - { series: 'holdfast_coordinator_state{job="holdfast", instance="a", coordinator="c1", state="Up"}', values: "1x40" }
      - { series: 'holdfast_postgres_host_state{job="holdfast", instance="b", host="db1", state="primary"}', values: "1x40" }
      - { series: 'up{job="holdfast-node", instance="db1"}', values: "1x40" }
      - { series: 'node_filesystem_avail_bytes{job="holdfast-node", instance="db1", mountpoint="/", fstype="xfs"}', values: "50e9x40" }
      - { series: 'node_filesystem_free_bytes{job="holdfast-node", instance="db1", mountpoint="/", fstype="xfs"}', values: "50e9x40" }
      - { series: 'node_filesystem_size_bytes{job="holdfast-node", instance="db1", mountpoint="/", fstype="xfs"}', values: "100e9x40" }
      - { series: 'up{job="holdfast-node", instance="db2"}', values: "1x15 0x24" }
      - { series: 'node_filesystem_avail_bytes{job="holdfast-node", instance="db2", mountpoint="/", fstype="ext4"}', values: "50e9x15 stale" }
      - { series: 'node_filesystem_free_bytes{job="holdfast-node", instance="db2", mountpoint="/", fstype="ext4"}', values: "50e9x15 stale" }
      - { series: 'node_filesystem_size_bytes{job="holdfast-node", instance="db2", mountpoint="/", fstype="ext4"}', values: "100e9x15 stale" }
      - { series: 'up{job="holdfast-node", instance="db3"}', values: "_x16 1x24" }
      - { series: 'node_filesystem_avail_bytes{job="holdfast-node", instance="db3", mountpoint="/run", fstype="tmpfs"}', values: "_x16 0x24" }
      - { series: 'node_filesystem_free_bytes{job="holdfast-node", instance="db3", mountpoint="/run", fstype="tmpfs"}', values: "_x16 0x24" }
      - { series: 'node_filesystem_size_bytes{job="holdfast-node", instance="db3", mountpoint="/run", fstype="tmpfs"}', values: "_x16 1e9x24" }
    promql_expr_test:
      - { eval_time: 70m, expr: 'ALERTS{alertname="DatabaseDisksUnwatched", alertstate="firing"}', exp_samples: [] }
      - eval_time: 180m
        expr: ALERTS{alertname=~"DatabaseDisksUnwatched|DatabaseDiskFilling", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="DatabaseDisksUnwatched", alertstate="firing", because="no_disks", instance="db2", job="holdfast-node", severity="ticket"}', value: 1 }
          - { labels: 'ALERTS{alertname="DatabaseDisksUnwatched", alertstate="firing", because="no_disks", instance="db3", job="holdfast-node", severity="ticket"}', value: 1 }

  - name: blocks that are reserved for root are not used
    interval: 5m
    input_series:
      - { series: 'node_filesystem_size_bytes{job="holdfast-node", instance="db1", mountpoint="/", fstype="ext4"}', values: "100e9x20" }
      - { series: 'node_filesystem_free_bytes{job="holdfast-node", instance="db1", mountpoint="/", fstype="ext4"}', values: "80e9x20" }
      - { series: 'node_filesystem_avail_bytes{job="holdfast-node", instance="db1", mountpoint="/", fstype="ext4"}', values: "20e9x20" }
    promql_expr_test:
      - eval_time: 90m
        expr: disk:holdfast_database_free:ratio
        exp_samples: [{ labels: 'disk:holdfast_database_free:ratio{instance="db1", job="holdfast-node", mountpoint="/"}', value: 0.5 }]
      - { eval_time: 90m, expr: 'ALERTS{alertname="DatabaseDiskFilling"}', exp_samples: [] }
