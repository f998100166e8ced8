# For `promtool test rules`. Only the first namenode needs workers: the others have time, are busy with changes, or have workers.
rule_files: [../../../../docker/prometheus/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - { series: 'rfs_main_thread_busy_seconds_total{instance="reads"}', values: 0+57x20 }
      - {
          series: 'rfs_rpc_call_seconds_count{instance="reads",method="ClientProtocol.getFileInfo"}',
          values: 0+900000x20,
        }
      - { series: 'rfs_rpc_call_seconds_count{instance="reads",method="ClientProtocol.create"}', values: 0+9000x20 }
      - { series: 'rfs_main_thread_busy_seconds_total{instance="idle"}', values: 0+20x20 }
      - {
          series: 'rfs_rpc_call_seconds_count{instance="idle",method="ClientProtocol.getFileInfo"}',
          values: 0+300000x20,
        }
      - { series: 'rfs_main_thread_busy_seconds_total{instance="changes"}', values: 0+57x20 }
      - {
          series: 'rfs_rpc_call_seconds_count{instance="changes",method="ClientProtocol.getFileInfo"}',
          values: 0+300000x20,
        }
      - { series: 'rfs_rpc_call_seconds_count{instance="changes",method="ClientProtocol.create"}', values: 0+300000x20 }
      - { series: 'rfs_main_thread_busy_seconds_total{instance="workers"}', values: 0+57x20 }
      - {
          series: 'rfs_rpc_call_seconds_count{instance="workers",method="ClientProtocol.getFileInfo"}',
          values: 0+900000x20,
        }
      - { series: 'rfs_workers{instance="workers"}', values: 4x20 }
    promql_expr_test:
      - expr: ALERTS{alertname="RfsReadsSaturateNamenode"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="RfsReadsSaturateNamenode",alertstate="firing",instance="reads",severity="warning"}'
            value: 1
