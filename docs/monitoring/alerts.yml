groups:
  - name: session-mesh
    rules:
      - alert: SessionMeshNodeDown
        expr: session_mesh_members{state="down"} > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot reach another node"
          runbook: docs/MONITORING.md#node-down
      - alert: SessionMeshNodeNotScraped
        expr: up{job="session-mesh"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus"
          runbook: docs/MONITORING.md#node-not-scraped
      - alert: SessionMeshNodeNotReady
        expr: session_mesh_ready == 0 unless session_mesh_draining == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is not ready for traffic"
          runbook: docs/MONITORING.md#node-not-ready
      - alert: SessionMeshNodeFailed
        expr: session_mesh_alive == 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has stopped because of a bug"
          runbook: docs/MONITORING.md#node-failed
      - alert: SessionMeshNodeRefused
        expr: session_mesh_refusals_standing > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses a node or is refused by one"
          runbook: docs/MONITORING.md#node-refused
      - alert: SessionMeshClockOff
        expr: session_mesh_clock_safe == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has a wrong clock"
          runbook: docs/MONITORING.md#clock-off
      - alert: SessionMeshPeerBehind
        expr: session_mesh_peers_behind > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has a peer that accepts no changes"
          runbook: docs/MONITORING.md#peer-behind
      - alert: SessionMeshLimitNear
        expr: session_mesh_limit_fill_ratio{limit=~"sessionsMax|sessionsBytesMax|tombstonesMax|membersMax|.*WaitersMax|pullsMax"} > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is above 80 % of a limit"
          runbook: docs/MONITORING.md#limit-near
      - alert: SessionMeshLimitReached
        expr: increase(session_mesh_limit_refusals_total[5m]) > 0 or (session_mesh_limit_refusals_total unless last_over_time(session_mesh_limit_refusals_total[1h] offset 5m))
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses work at a limit"
          runbook: docs/MONITORING.md#limit-reached
      - alert: SessionMeshAcksDegraded
        expr: rate(session_mesh_acks_settled_total{outcome="degraded"}[2m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} answers before writes are replicated"
          runbook: docs/MONITORING.md#acks-degraded
      - alert: SessionMeshStaleReads
        expr: rate(session_mesh_stale_served_total[2m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} serves old session data"
          runbook: docs/MONITORING.md#stale-reads
      - alert: SessionMeshStorageFailing
        expr: session_mesh_store_failing == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot write to its disk"
          runbook: docs/MONITORING.md#storage-failing
      - alert: SessionMeshUnreadableSessions
        expr: session_mesh_unreadable_sessions > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot read sessions of another version"
          runbook: docs/MONITORING.md#unreadable-sessions
      - alert: SessionMeshFramesRejected
        expr: rate(session_mesh_frames_rejected_total[2m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} receives invalid data"
          runbook: docs/MONITORING.md#frames-rejected
