# Written by 'holdfast setup'. The script 'install' replaces this file.
global:
  scrape_interval: 5s
  scrape_timeout: 4s
  evaluation_interval: 5s

rule_files:
  - rules/*.yml

scrape_configs:
  - job_name: holdfast
    scheme: https
    tls_config: {ca_file: ca.pem}
    static_configs:
      - targets: [{{stores:8080}}]
  - job_name: holdfast-patroni
    scheme: https
    tls_config: {ca_file: ca.pem}
    static_configs:
      - targets: [{{stores:8008}}]
  - job_name: holdfast-proxy
    scheme: https
    tls_config: {ca_file: ca.pem, server_name: holdfast-proxy}
    static_configs:
      - targets: [{{web:8091}}]
  - job_name: holdfast-node
    scrape_interval: 1m
    params: {"collect[]": [filesystem]}
    static_configs:
      - targets: [{{stores:9100}}]

alerting:
  alertmanagers:
    - static_configs:
        - targets: [127.0.0.1:9093]
