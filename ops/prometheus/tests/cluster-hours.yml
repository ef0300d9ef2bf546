# What the cluster's alerts take minutes or hours for.
rule_files: [../rules/cluster.yml]
evaluation_interval: 1m
# Without it promtool evaluates the groups in any order, and an alert sees its ratio of now or of one step ago by chance.
group_eval_order: [holdfast_cluster_ratios, holdfast_cluster_alerts]

tests:
  - name: a coordinator out for a quarter of an hour makes a ticket, a reboot of ten minutes none, nor do several instances in turn
    interval: 1m
    input_series:
      - { series: 'holdfast_coordinator_state{job="holdfast", instance="i", coordinator="10.0.0.3:9042", state="Up"}', values: "1x5 0x9 1x10" }
      - { series: 'holdfast_coordinator_state{job="holdfast", instance="j", coordinator="10.0.0.3:9042", state="Up"}', values: "1x13 0x9 1x2" }
      - { series: 'holdfast_coordinator_state{job="holdfast", instance="i", coordinator="10.0.0.1:9042", state="Up"}', values: "1x5 0x20" }
      - { series: 'holdfast_coordinator_state{job="holdfast", instance="j", coordinator="10.0.0.1:9042", state="Up"}', values: "1x25" }
      - { series: 'holdfast_coordinator_state{job="holdfast", instance="i", coordinator="10.0.0.2:9042", state="Up"}', values: "1x5 0x9 1x10" }
    promql_expr_test:
      - { eval_time: 19m, expr: 'ALERTS{alertname="CoordinatorOutForLong", alertstate="firing"}', exp_samples: [] }
      - eval_time: 22m
        expr: ALERTS{alertname="CoordinatorOutForLong", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CoordinatorOutForLong", alertstate="firing", coordinator="10.0.0.1:9042", instance="i", job="holdfast", severity="ticket"}', value: 1 }

  - name: clocks that are 10 ms apart beyond the uncertainty, also on an instance that reports none
    interval: 1m
    input_series:
      - { series: 'holdfast_coordinator_clock_offset_seconds{job="holdfast", instance="i", coordinator="10.0.0.1:9042"}', values: "0.012x20" }
      - { series: 'holdfast_coordinator_clock_uncertainty_seconds{job="holdfast", instance="i", coordinator="10.0.0.1:9042"}', values: "0.0015x20" }
      - { series: 'holdfast_coordinator_clock_offset_seconds{job="holdfast", instance="fast", coordinator="10.0.0.2:9042"}', values: "-0.05x20" }
    promql_expr_test:
      - eval_time: 5m
        expr: ALERTS{alertname="ClockOffset", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="ClockOffset", alertstate="firing", coordinator="10.0.0.1:9042", instance="i", job="holdfast", severity="ticket"}', value: 1 }
          - { labels: 'ALERTS{alertname="ClockOffset", alertstate="firing", coordinator="10.0.0.2:9042", instance="fast", job="holdfast", severity="ticket"}', value: 1 }

  - name: clocks that may be less than 10 ms apart are fine
    interval: 1m
    input_series:
      - { series: 'holdfast_coordinator_clock_offset_seconds{job="holdfast", instance="i", coordinator="10.0.0.1:9042"}', values: "0.025x20" }
      - { series: 'holdfast_coordinator_clock_uncertainty_seconds{job="holdfast", instance="i", coordinator="10.0.0.1:9042"}', values: "0.02x20" }
      - { series: 'holdfast_coordinator_clock_offset_seconds{job="holdfast", instance="i", coordinator="10.0.0.2:9042"}', values: "-0.009x20" }
      - { series: 'holdfast_coordinator_clock_uncertainty_seconds{job="holdfast", instance="i", coordinator="10.0.0.2:9042"}', values: "0.001x20" }
    promql_expr_test:
      - { eval_time: 10m, expr: 'ALERTS{alertname="ClockOffset", alertstate="firing"}', exp_samples: [] }

  - name: the local data centre is lost for ten minutes, as one of two instances sees it
    interval: 1m
    input_series:
      - { series: 'holdfast_cql_data_center_in_use{job="holdfast", instance="i", data_center="eqiad", local="yes"}', values: "1x5 0x9 1x10" }
      - { series: 'holdfast_cql_data_center_in_use{job="holdfast", instance="i", data_center="codfw", local="no"}', values: "0x5 1x9 0x10" }
      - { series: 'holdfast_cql_data_center_in_use{job="holdfast", instance="j", data_center="codfw", local="no"}', values: "0x25" }
    promql_expr_test:
      - { eval_time: 5m, expr: 'ALERTS{alertname="LocalDataCenterLost", alertstate="firing"}', exp_samples: [] }
      - eval_time: 8m
        expr: ALERTS{alertname="LocalDataCenterLost", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="LocalDataCenterLost", alertstate="firing", job="holdfast", data_center="codfw", severity="page"}', value: 1 }
      - { eval_time: 18m, expr: 'ALERTS{alertname="LocalDataCenterLost", alertstate="firing"}', exp_samples: [] }

  - name: the Cassandra nodes of a data centre that was left on purpose are down
    interval: 1m
    input_series:
      - { series: 'holdfast_cql_data_center_in_use{job="holdfast", instance="i", data_center="codfw", local="no"}', values: "0x5 1x20" }
      - { series: 'holdfast_depooled{job="holdfast", instance="i"}', values: "1x25" }
    promql_expr_test:
      - { eval_time: 8m, expr: 'ALERTS{alertname="LocalDataCenterLost", alertstate="firing"}', exp_samples: [] }

  - name: one instance gets the warning of a nearly full disk, and the alert ends an hour after the last warning
    interval: 1m
    input_series:
      - { series: 'holdfast_cql_disk_warnings_total{job="holdfast", instance="i"}', values: "0x10 1x30 2x70" }
      - { series: 'holdfast_cql_disk_warnings_total{job="holdfast", instance="j"}', values: "0x110" }
    promql_expr_test:
      - { eval_time: 9m, expr: 'ALERTS{alertname="CassandraDiskNearlyFull", alertstate="firing"}', exp_samples: [] }
      - eval_time: 90m
        expr: ALERTS{alertname="CassandraDiskNearlyFull", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CassandraDiskNearlyFull", alertstate="firing", job="holdfast", severity="ticket"}', value: 1 }
      - { eval_time: 105m, expr: 'ALERTS{alertname="CassandraDiskNearlyFull", alertstate="firing"}', exp_samples: [] }

  - name: another data centre is away for three hours and a half, as one of two instances sees it, and for less than three hours
    interval: 1m
    input_series:
      - { series: 'holdfast_deletes_local_only_total{job="long", instance="i"}', values: "0x10 1+1x210 211x60" }
      - { series: 'holdfast_deletes_local_only_total{job="long", instance="j"}', values: "5x280" }
      - { series: 'holdfast_deletes_local_only_total{job="short", instance="i"}', values: "0x10 1+1x140 141x130" }
    promql_expr_test:
      - { eval_time: 185m, expr: 'ALERTS{alertname="DeletesLocalOnly", alertstate="firing"}', exp_samples: [] }
      - eval_time: 195m
        expr: ALERTS{alertname="DeletesLocalOnly", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="DeletesLocalOnly", alertstate="firing", job="long", severity="ticket"}', value: 1 }
      - { eval_time: 255m, expr: 'ALERTS{alertname="DeletesLocalOnly", alertstate="firing"}', exp_samples: [] }
