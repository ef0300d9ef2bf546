# If a third of the requests fail, the burn rate over an hour reaches 14.4 after 78 s.
evaluation_interval: 1s

tests:
  - name: a third fails after a good hour
    interval: 1s
    input_series:
      - { series: 'holdfast_slo_requests_total{job="holdfast", result="good"}', values: "0+300x3600 1080000+200x120" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", result="error"}', values: "0x3600 0+100x120" }
    promql_expr_test:
      - { eval_time: 3677s, expr: 'sum(rate(holdfast_slo_requests_total{result="error"}[1h])) / sum(rate(holdfast_slo_requests_total[1h])) > 14.4 * 0.0005', exp_samples: [] }
      - { eval_time: 3679s, expr: 'count(sum(rate(holdfast_slo_requests_total{result="error"}[1h])) / sum(rate(holdfast_slo_requests_total[1h])) > 14.4 * 0.0005)', exp_samples: [{ labels: '{}', value: 1 }] }
