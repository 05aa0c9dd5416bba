# Each fault begins at minute 10. Exactly one alert fires, and not before its delay.
rule_files: [../../docs/monitoring/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - { series: 'session_mesh_members{state="down"}', values: 0x9 1x20 }
    promql_expr_test:
      - {
          expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})',
          eval_time: 10m,
          exp_samples: [],
        }
      - expr: *firing
        eval_time: 11m
        exp_samples: [{ labels: '{alertname="SessionMeshNodeDown"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'up{job="session-mesh"}', values: 1x9 0x20 }
    promql_expr_test:
      - { expr: *firing, eval_time: 10m, exp_samples: [] }
      - expr: *firing
        eval_time: 11m
        exp_samples: [{ labels: '{alertname="SessionMeshNodeNotScraped"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: "session_mesh_ready", values: 1x9 0x20 }
    promql_expr_test:
      - { expr: *firing, eval_time: 11m, exp_samples: [] }
      - expr: *firing
        eval_time: 12m
        exp_samples: [{ labels: '{alertname="SessionMeshNodeNotReady"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: "session_mesh_alive", values: 1x9 0x20 }
    promql_expr_test:
      - { expr: *firing, eval_time: 9m, exp_samples: [] }
      - expr: *firing
        eval_time: 10m
        exp_samples: [{ labels: '{alertname="SessionMeshNodeFailed"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: "session_mesh_refusals_standing", values: 0x9 1x20 }
    promql_expr_test:
      - { expr: *firing, eval_time: 10m, exp_samples: [] }
      - expr: *firing
        eval_time: 11m
        exp_samples: [{ labels: '{alertname="SessionMeshNodeRefused"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: "session_mesh_clock_safe", values: 1x9 0x20 }
    promql_expr_test:
      - { expr: *firing, eval_time: 10m, exp_samples: [] }
      - expr: *firing
        eval_time: 11m
        exp_samples: [{ labels: '{alertname="SessionMeshClockOff"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: "session_mesh_peers_behind", values: 0x9 1x20 }
    promql_expr_test:
      - { expr: *firing, eval_time: 10m, exp_samples: [] }
      - expr: *firing
        eval_time: 11m
        exp_samples: [{ labels: '{alertname="SessionMeshPeerBehind"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'session_mesh_limit_fill_ratio{limit="sessionsMax"}', values: 0.8x9 0.9x20 }
    promql_expr_test:
      - { expr: *firing, eval_time: 14m, exp_samples: [] }
      - expr: *firing
        eval_time: 15m
        exp_samples: [{ labels: '{alertname="SessionMeshLimitNear"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'session_mesh_limit_refusals_total{limit="sessionsMax"}', values: _x10 1x20 }
    promql_expr_test:
      - { expr: *firing, eval_time: 9m, exp_samples: [] }
      - expr: *firing
        eval_time: 10m
        exp_samples: [{ labels: '{alertname="SessionMeshLimitReached"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'session_mesh_acks_settled_total{outcome="degraded"}', values: 0x9 1+1x20 }
    promql_expr_test:
      - { expr: *firing, eval_time: 14m, exp_samples: [] }
      - expr: *firing
        eval_time: 15m
        exp_samples: [{ labels: '{alertname="SessionMeshAcksDegraded"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: "session_mesh_stale_served_total", values: 0x9 1+1x20 }
    promql_expr_test:
      - { expr: *firing, eval_time: 14m, exp_samples: [] }
      - expr: *firing
        eval_time: 15m
        exp_samples: [{ labels: '{alertname="SessionMeshStaleReads"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: "session_mesh_store_failing", values: 0x9 1x20 }
    promql_expr_test:
      - { expr: *firing, eval_time: 10m, exp_samples: [] }
      - expr: *firing
        eval_time: 11m
        exp_samples: [{ labels: '{alertname="SessionMeshStorageFailing"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: "session_mesh_unreadable_sessions", values: 0x9 1x20 }
    promql_expr_test:
      - { expr: *firing, eval_time: 19m, exp_samples: [] }
      - expr: *firing
        eval_time: 20m
        exp_samples: [{ labels: '{alertname="SessionMeshUnreadableSessions"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: "session_mesh_frames_rejected_total", values: 0x9 1+1x20 }
    promql_expr_test:
      - { expr: *firing, eval_time: 14m, exp_samples: [] }
      - expr: *firing
        eval_time: 15m
        exp_samples: [{ labels: '{alertname="SessionMeshFramesRejected"}', value: 1 }]
  # A draining node, a full cache, an old refusal and one burst of degraded writes are normal.
  - interval: 1m
    input_series:
      - { series: "session_mesh_ready", values: 0x20 }
      - { series: "session_mesh_draining", values: 1x20 }
      - { series: 'session_mesh_limit_fill_ratio{limit="hotBytesMax"}', values: 1x20 }
      - { series: "session_mesh_limit_refusals_total", values: 3x20 }
      - { series: 'session_mesh_acks_settled_total{outcome="degraded"}', values: 0x9 50x10 }
    promql_expr_test:
      - { expr: *firing, eval_time: 15m, exp_samples: [] }
